package io.quorate.server.base;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * XXH64, a fast 64-bit hash by Yann Collet (xxHash, "doc/xxhash_spec.md"). It is not cryptographic.
 * Quorate uses it for the hash chain of the log and for the digest of the state.
 */
public final class XxHash64 {
  private static final long P1 = 0x9E3779B185EBCA87L;
  private static final long P2 = 0xC2B2AE3D27D4EB4FL;
  private static final long P3 = 0x165667B19E3779F9L;
  private static final long P4 = 0x85EBCA77C2B2AE63L;
  private static final long P5 = 0x27D4EB2F165667C5L;

  /** The hash consumes its input in stripes of this length. */
  private static final int STRIPE_BYTES = 32;

  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

  private XxHash64() {}

  public static long hash(byte[] bytes, int offset, int length, long seed) {
    return length < STRIPE_BYTES
        ? finish(seed + P5 + length, bytes, offset, offset + length)
        : hashStripes(bytes, offset, bytes, offset + STRIPE_BYTES, offset + length, seed);
  }

  /** Hashes a header of at most 32 bytes, followed by a payload. Copies at most 32 bytes. */
  public static long hash(byte[] header, byte[] payload, long seed) {
    int taken = Math.min(payload.length, STRIPE_BYTES - header.length);
    byte[] first = Arrays.copyOf(header, header.length + taken);
    System.arraycopy(payload, 0, first, header.length, taken);
    return first.length < STRIPE_BYTES
        ? hash(first, 0, first.length, seed)
        : hashStripes(first, 0, payload, taken, payload.length, seed);
  }

  /** Hashes the stripe at {@code first[firstAt]}, followed by {@code rest[from, end)}. */
  private static long hashStripes(
      byte[] first, int firstAt, byte[] rest, int from, int end, long seed) {
    long a = round(seed + P1 + P2, readLong(first, firstAt));
    long b = round(seed + P2, readLong(first, firstAt + 8));
    long c = round(seed, readLong(first, firstAt + 16));
    long d = round(seed - P1, readLong(first, firstAt + 24));
    int at = from;
    while (at <= end - STRIPE_BYTES) {
      a = round(a, readLong(rest, at));
      b = round(b, readLong(rest, at + 8));
      c = round(c, readLong(rest, at + 16));
      d = round(d, readLong(rest, at + 24));
      at += STRIPE_BYTES;
    }
    long h =
        Long.rotateLeft(a, 1)
            + Long.rotateLeft(b, 7)
            + Long.rotateLeft(c, 12)
            + Long.rotateLeft(d, 18);
    h = merge(h, a);
    h = merge(h, b);
    h = merge(h, c);
    h = merge(h, d);
    return finish(h + STRIPE_BYTES + (end - from), rest, at, end);
  }

  /** Adds the bytes after the last whole stripe. */
  private static long finish(long hash, byte[] bytes, int from, int end) {
    long h = hash;
    int at = from;
    while (at <= end - 8) {
      h = Long.rotateLeft(h ^ round(0, readLong(bytes, at)), 27) * P1 + P4;
      at += 8;
    }
    if (at <= end - 4) {
      h = Long.rotateLeft(h ^ (readInt(bytes, at) & 0xFFFF_FFFFL) * P1, 23) * P2 + P3;
      at += 4;
    }
    while (at < end) {
      h = Long.rotateLeft(h ^ (bytes[at] & 0xFFL) * P5, 11) * P1;
      at++;
    }
    return avalanche(h);
  }

  /** The hash of a {@code long}. */
  public static long mix(long value, long seed) {
    long h = seed + P5 + 8;
    h = Long.rotateLeft(h ^ round(0, value), 27) * P1 + P4;
    return avalanche(h);
  }

  private static long avalanche(long hash) {
    long h = hash;
    h = (h ^ h >>> 33) * P2;
    h = (h ^ h >>> 29) * P3;
    return h ^ h >>> 32;
  }

  private static long round(long accumulator, long input) {
    return Long.rotateLeft(accumulator + input * P2, 31) * P1;
  }

  private static long merge(long hash, long accumulator) {
    return (hash ^ round(0, accumulator)) * P1 + P4;
  }

  private static long readLong(byte[] b, int i) {
    return (long) LONG.get(b, i);
  }

  private static int readInt(byte[] b, int i) {
    return (int) INT.get(b, i);
  }
}
