package io.quorate.server.fuzz;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * The bytes of one case. A target takes its choices from their beginning, and usually gives the
 * rest to the code that it tests. After their end, each choice is 0.
 */
public final class FuzzInput {
  private static final int EDITS_MAX = 4;
  private static final int EDIT_BITS_MAX = 12;

  private final ByteBuffer bytes;

  public FuzzInput(byte[] bytes) {
    this.bytes = ByteBuffer.wrap(bytes);
  }

  /** Returns an input with these choices, each from at most 256, and this {@link #rest}. */
  public static byte[] seed(byte[] rest, int... choices) {
    ByteArrayOutputStream seed = new ByteArrayOutputStream();
    Arrays.stream(choices).forEach(seed::write);
    seed.writeBytes(rest);
    return seed.toByteArray();
  }

  /** Returns random inputs for a target that takes only choices. They are always the same. */
  public static List<byte[]> randomSeeds(int count, int length) {
    Random random = new Random(1);
    List<byte[]> seeds = IntStream.range(0, count).mapToObj(i -> new byte[length]).toList();
    seeds.forEach(random::nextBytes);
    return seeds;
  }

  /** Chooses a number from 0 to {@code bound - 1}. */
  public int below(int bound) {
    long value = 0;
    for (long range = 1; range < bound && bytes.hasRemaining(); range <<= Byte.SIZE) {
      value = value << Byte.SIZE | Byte.toUnsignedInt(bytes.get());
    }
    return (int) (value % bound);
  }

  /** Returns true for one of so many choices, and false after the end of the input. */
  public boolean oneIn(int count) {
    return below(count) == 1;
  }

  public <T> T pick(List<T> from) {
    return from.get(below(from.size()));
  }

  /** Takes all remaining bytes. */
  public byte[] rest() {
    return take(bytes.remaining());
  }

  /** Takes the next bytes, or fewer at the end. */
  public byte[] take(int count) {
    byte[] taken = new byte[Math.min(count, bytes.remaining())];
    bytes.get(taken);
    return taken;
  }

  /**
   * Cuts bytes into pieces of 1 to {@code bytesMax} bytes, as a network would. 0 means one piece.
   */
  public static List<byte[]> pieces(byte[] whole, int bytesMax) {
    Random random = new Random(bytesMax);
    List<byte[]> pieces = new ArrayList<>();
    for (int from = 0; from < whole.length; ) {
      int to = bytesMax == 0 ? whole.length : from + 1 + random.nextInt(bytesMax);
      pieces.add(Arrays.copyOfRange(whole, from, Math.min(to, whole.length)));
      from = to;
    }
    return pieces;
  }

  /**
   * Returns a copy with one to four faults.
   *
   * <p>Use it instead of {@link #rest} if the bytes contain a nonce, or if a checksum must reveal
   * the damage. The fuzzer sees the operands of each comparison and would copy a checksum into its
   * input. This method only flips bits, so that is useless.
   */
  public byte[] damage(byte[] valid) {
    byte[] damaged = valid;
    for (int edits = 1 + below(EDITS_MAX); edits > 0; edits--) {
      damaged = edit(damaged.clone());
    }
    return damaged;
  }

  private byte[] edit(byte[] data) {
    int from = below(data.length + 1);
    int to = Math.min(data.length, from + 1 + below(1 << below(EDIT_BITS_MAX)));
    switch (below(8)) {
      case 1 -> Arrays.fill(data, from, to, (byte) 0);
      case 2 -> {
        return Arrays.copyOf(data, from);
      }
      case 3 -> {
        return join(data, from, to); // without the part
      }
      case 4 -> {
        return join(data, to, from); // with the part twice
      }
      default -> {
        for (int i = from; i < Math.min(to, from + Long.BYTES); i++) {
          data[i] ^= (byte) below(256);
        }
      }
    }
    return data;
  }

  /** Joins the bytes before {@code end} with those from {@code start} on. */
  private static byte[] join(byte[] data, int end, int start) {
    byte[] joined = Arrays.copyOf(data, end + data.length - start);
    System.arraycopy(data, start, joined, end, data.length - start);
    return joined;
  }
}
