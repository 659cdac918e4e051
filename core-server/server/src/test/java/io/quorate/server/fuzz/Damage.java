package io.quorate.server.fuzz;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/** Corrupts valid input. One seed determines all choices, so that a case can be repeated. */
public final class Damage {
  /** Boundary values for lengths, counts and kinds. */
  private static final long[] ODD_NUMBERS = {
    0,
    1,
    -1,
    2,
    7,
    127,
    128,
    255,
    4_096,
    65_535,
    1 << 20,
    16 << 20,
    Integer.MAX_VALUE,
    Integer.MIN_VALUE,
    Integer.MAX_VALUE - 8,
    1L << 32,
    Long.MAX_VALUE,
    Long.MIN_VALUE
  };

  private static final int PART_BITS_MAX = 12;
  private static final int CHANGES_MAX = 4;
  private static final int AFTER_ZEROS_MAX = 100;

  private final SplittableRandom random;

  public Damage(long caseSeed) {
    random = new SplittableRandom(caseSeed);
  }

  /** The random source for a target's own choices. */
  public SplittableRandom random() {
    return random;
  }

  public <T> T pick(List<T> from) {
    return from.get(random.nextInt(from.size()));
  }

  /** Picks one input and corrupts it, sometimes by splicing in a part of another. */
  public byte[] of(List<byte[]> valid) {
    return of(pick(valid), valid);
  }

  /** These bytes, changed in one to four places. */
  public byte[] of(byte[] bytes, List<byte[]> others) {
    byte[] damaged = bytes.clone();
    int changes = 1 + random.nextInt(CHANGES_MAX);
    for (int i = 0; i < changes; i++) {
      damaged = change(damaged, others);
    }
    return damaged;
  }

  private byte[] change(byte[] bytes, List<byte[]> others) {
    int at = place(bytes);
    int length =
        random.nextInt(Math.min(bytes.length - at, 1 << random.nextInt(PART_BITS_MAX)) + 1);
    switch (random.nextInt(12)) {
      case 0, 1 -> {
        if (at < bytes.length) {
          bytes[at] ^= (byte) (1 << random.nextInt(8));
        }
      }
      case 2 -> Arrays.fill(bytes, at, at + length, (byte) (random.nextBoolean() ? 0 : 0xFF));
      case 3 -> {
        byte[] noise = new byte[length];
        random.nextBytes(noise);
        System.arraycopy(noise, 0, bytes, at, length);
      }
      case 4, 5, 6 -> overwriteNumber(bytes, at);
      case 7 -> {
        return Arrays.copyOf(bytes, at);
      }
      case 8 -> {
        return splice(bytes, at, bytes, at + length); // cut out
      }
      case 9 -> {
        return splice(bytes, at + length, bytes, at); // repeated
      }
      case 10 -> swap(bytes, at, length);
      default -> {
        byte[] other = pick(others);
        return splice(
            bytes, at, other, random.nextBoolean() ? Math.min(at, other.length) : place(other));
      }
    }
    return bytes;
  }

  /** Picks an offset, avoiding the zeros that fill most of some files. */
  private int place(byte[] bytes) {
    int at = random.nextInt(bytes.length + 1);
    if (at < bytes.length && bytes[at] == 0 && random.nextInt(4) > 0) {
      while (at < bytes.length && bytes[at] == 0) {
        at++;
      }
      // Otherwise it would nearly always pick the first byte after a long run of zeros.
      at = Math.min(bytes.length, at + random.nextInt(AFTER_ZEROS_MAX));
    }
    return at;
  }

  private void overwriteNumber(byte[] bytes, int at) {
    int size = random.nextInt(3) == 0 ? 8 : 4;
    if (at + size > bytes.length) {
      return;
    }
    ByteBuffer in = ByteBuffer.wrap(bytes);
    boolean nearby = random.nextBoolean();
    long odd = ODD_NUMBERS[random.nextInt(ODD_NUMBERS.length)];
    int step = random.nextInt(-2, 3);
    if (size == 8) {
      in.putLong(at, nearby ? in.getLong(at) + step : odd);
    } else {
      in.putInt(at, nearby ? in.getInt(at) + step : (int) odd);
    }
  }

  private void swap(byte[] bytes, int at, int length) {
    int other = random.nextInt(bytes.length - length + 1);
    byte[] part = Arrays.copyOfRange(bytes, at, at + length);
    System.arraycopy(bytes, other, bytes, at, length);
    System.arraycopy(part, 0, bytes, other, length);
  }

  /** Joins the first {@code end} bytes of {@code head} with {@code tail} from {@code start} on. */
  private static byte[] splice(byte[] head, int end, byte[] tail, int start) {
    byte[] whole = Arrays.copyOf(head, end + tail.length - start);
    System.arraycopy(tail, start, whole, end, tail.length - start);
    return whole;
  }
}
