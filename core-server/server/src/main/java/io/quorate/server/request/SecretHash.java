package io.quorate.server.request;

import io.quorate.server.base.RandomSource;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Hashes the secrets of sessions. The log and the session table contain only the hashes. */
public final class SecretHash {
  private final MessageDigest sha256;

  public SecretHash() {
    try {
      sha256 = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }

  /** The secret of a new session, 16 bytes. */
  static byte[] newSecret(RandomSource random) {
    return ByteBuffer.allocate(2 * Long.BYTES)
        .putLong(random.nextLong())
        .putLong(random.nextLong())
        .array();
  }

  /** SHA-256, 32 bytes. */
  public byte[] of(byte[] secret) {
    return sha256.digest(secret);
  }
}
