package io.quorate.server.request;

import io.quorate.server.base.RandomSource;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Limits the number of passwords that one address can try. A client that reconnects shows
 * credentials that its address has shown before, which do not count.
 */
final class GuessLimit {
  /** Different credentials that one address may show within a minute. */
  static final int CREDENTIALS_MAX = 256;

  /** Refusal of a client that exceeds the limit. */
  static final String EXCEEDED =
      "at most "
          + CREDENTIALS_MAX
          + " different credentials of one address within a minute expected, found more; try again"
          + " later";

  static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** Credentials of all addresses. When they are reached, all are forgotten to limit the memory. */
  private static final int REMEMBERED_MAX = 1 << 16;

  /** Hashes of the credentials that each address has shown since {@link #startNanos}. */
  private final Map<String, Set<Long>> shown = new HashMap<>();

  private final SecretHash sha256 = new SecretHash();
  private final byte[] key;
  private int remembered;
  private long startNanos;

  /**
   * @param random secure; gives the key of the hash, so that a client cannot choose guesses that
   *     count as one
   */
  GuessLimit(RandomSource random) {
    key = SecretHash.newSecret(random);
  }

  private long hash(byte[] credential) {
    byte[] keyed =
        ByteBuffer.allocate(key.length + credential.length).put(key).put(credential).array();
    return ByteBuffer.wrap(sha256.of(keyed)).getLong();
  }

  /** Whether the address may show this credential now. */
  boolean allows(String address, byte[] credential, long nowNanos) {
    if (remembered == REMEMBERED_MAX || nowNanos - startNanos >= WINDOW_NANOS) {
      shown.clear();
      remembered = 0;
      startNanos = nowNanos;
    }
    Set<Long> known = shown.computeIfAbsent(address, any -> new HashSet<>());
    long hash = hash(credential);
    if (known.contains(hash)) {
      return true;
    }
    if (known.size() == CREDENTIALS_MAX) {
      return false;
    }
    known.add(hash);
    remembered++;
    return true;
  }
}
