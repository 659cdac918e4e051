package io.quorate.recipes.config.internal.secret;

import io.quorate.client.QuorateClient;
import io.quorate.recipes.CodecException;
import io.quorate.recipes.config.Secrets;
import io.quorate.recipes.config.internal.format.Documents;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The keys of a client, and the rules that keep its decrypted values in memory. Thread-safe. */
public final class Decryption {
  private volatile Secrets secrets = Secrets.read(List.of());

  /** The application can hold a secret from each of these paths, also an outdated one. */
  private final Set<String> decrypted = ConcurrentHashMap.newKeySet();

  public static Decryption of(QuorateClient client) {
    return client.spi().shared(Decryption.class, Decryption::new);
  }

  public void use(Secrets keys) {
    secrets = keys;
  }

  /**
   * Decrypts the data for a reader, whose exceptions may quote it.
   *
   * @param isKept false for a mere check, which must not restrict later writes
   */
  public <T> T read(String path, byte[] stored, boolean isKept, Function<byte[], T> reader) {
    byte[] plain = secrets.decrypt(path, stored, secret -> secret);
    if (Arrays.equals(plain, stored)) {
      return reader.apply(stored);
    }
    if (isKept) {
      decrypted.add(path);
    }
    try {
      return reader.apply(plain);
    } catch (RuntimeException | Error e) {
      throw hidden(e);
    }
  }

  /** Drops the message of a failure of the application if it could quote a secret. */
  public Throwable forLog(Throwable failure) {
    return decrypted.isEmpty() ? failure : withoutMessage(failure);
  }

  public static CodecException hidden(Throwable e) {
    return new CodecException(
        "The codec or the check threw "
            + e.getClass().getSimpleName()
            + ". Its message is hidden, because the value contains a secret.",
        withoutMessage(e));
  }

  /** Returns an exception with only the class name and the stack trace of another. */
  public static Throwable withoutMessage(Throwable failure) {
    Throwable copy = new RuntimeException(failure.getClass().getName());
    copy.setStackTrace(failure.getStackTrace());
    return copy;
  }

  /** A codec can move or transform a secret, so no comparison could prove a write harmless. */
  public void checkWrite(String path, @Nullable Object value) {
    if (decrypted.contains(path)
        && !(value instanceof String text && Documents.isEncryptedAsAWhole(text))) {
      throw new IllegalStateException(
          "Cannot write "
              + path
              + ", because that could store a decrypted secret as plain text. Write it through a"
              + " configuration withoutDecryption().");
    }
  }
}
