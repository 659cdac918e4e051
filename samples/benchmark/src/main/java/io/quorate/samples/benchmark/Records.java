package io.quorate.samples.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Numbered znodes below one parent, for the raw load. Their paths have 64 bytes and end with a hash
 * of the number, as in YCSB.
 */
final class Records {
  private static final int PATH_BYTES = 64;
  private static final int HASH_DIGITS = 16;
  private static final byte[] DIGITS = "0123456789abcdef".getBytes(UTF_8);

  /** The newest znodes may be under way to some of the servers. */
  private static final int IN_FLIGHT = 512;

  private static final int DRAWS = 1 << 20;
  private static final double ZIPF_EXPONENT = 0.99; // the value of YCSB

  final byte[] data;
  private final String parent;
  private final byte[] prefix;
  private final int sizeMax;

  private int[] ranks = {};
  private int drawn;

  /** The number of znodes; below 0 if there is no parent yet. */
  private int count = -1;

  Records(String parent, int sizeMax, int dataBytes) {
    this.parent = parent;
    this.sizeMax = sizeMax;
    data = new byte[dataBytes];
    String padding = "-".repeat(PATH_BYTES - HASH_DIGITS - parent.length() - 1);
    prefix = (parent + "/" + padding).getBytes(UTF_8);
  }

  /** Creates or deletes znodes until there are {@code size}. */
  void resize(List<String> servers, int size) throws IOException, InterruptedException {
    if (count < 0) {
      ranks = zipf(Math.max(1, sizeMax));
      RawLoad.run(servers, 1, 1, Long.MAX_VALUE, this::createParent);
    }
    if (count != size) {
      RawLoad.run(
          servers,
          16,
          32,
          Long.MAX_VALUE,
          connection -> {
            if (count < size) {
              connection.create(added(), data);
            } else if (count > size) {
              connection.delete(path(--count));
            } else {
              return false;
            }
            return true;
          });
    }
  }

  private boolean createParent(RawConnection connection) {
    if (count == 0) {
      return false;
    }
    connection.create(parent.getBytes(UTF_8), data);
    count = 0;
    return true;
  }

  /** Returns the path of the next znode to create. */
  byte[] added() {
    return path(count++);
  }

  /** Returns the path of an existing znode. The newest ones are the most popular. */
  byte[] popular() {
    int existing = Math.max(count - IN_FLIGHT, 1);
    return path(existing - 1 - ranks[drawn++ & DRAWS - 1] % existing);
  }

  private byte[] path(int number) {
    byte[] path = Arrays.copyOf(prefix, PATH_BYTES);
    long hash = number * 0x9E3779B97F4A7C15L;
    for (int i = PATH_BYTES - HASH_DIGITS; i < PATH_BYTES; i++) {
      path[i] = DIGITS[(int) hash & 15];
      hash >>>= 4;
    }
    return path;
  }

  /** Draws from Zipf's distribution. */
  private static int[] zipf(int size) {
    double[] sums = new double[size];
    double sum = 0;
    for (int i = 0; i < size; i++) {
      sum += Math.pow(i + 1, -ZIPF_EXPONENT);
      sums[i] = sum;
    }
    SplittableRandom random = new SplittableRandom(1);
    int[] draws = new int[DRAWS];
    for (int i = 0; i < DRAWS; i++) {
      int found = Arrays.binarySearch(sums, random.nextDouble() * sum);
      draws[i] = found < 0 ? -found - 1 : found;
    }
    return draws;
  }
}
