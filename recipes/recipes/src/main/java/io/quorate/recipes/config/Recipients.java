package io.quorate.recipes.config;

import com.nimbusds.jose.jwk.ECKey;
import io.quorate.recipes.config.internal.secret.Jwe;
import io.quorate.recipes.internal.disk.KeyFiles;
import io.quorate.text.SavedText;
import java.nio.file.Path;
import java.util.List;

/** The public keys of the applications that may read a secret. It cannot decrypt. Immutable. */
public final class Recipients {
  private final List<ECKey> keys;

  private Recipients(List<ECKey> keys) {
    this.keys = keys;
  }

  /**
   * {@return the recipients with the public keys in these files}
   *
   * @param files at least one {@code .pub} file from {@code quorate config keygen}
   * @throws IllegalArgumentException if there is no file, or if one has no public key
   * @throws java.io.UncheckedIOException if a file cannot be read
   */
  public static Recipients read(List<Path> files) {
    if (files.isEmpty()) {
      throw new IllegalArgumentException("Expected at least one public key.");
    }
    return new Recipients(
        files.stream()
            .map(file -> Jwe.parseKey(file, SavedText.decode(KeyFiles.read(file)), false))
            .toList());
  }

  /**
   * {@return the recipient with the public key in a file} See {@link #read(List)}.
   *
   * @param file the file with the key
   */
  public static Recipients read(Path file) {
    return read(List.of(file));
  }

  /**
   * {@return one line that each recipient can decrypt} It needs no escaping in JSON, YAML,
   * properties or a shell. Each call gives a different result.
   *
   * @param secret any text
   */
  public String encrypt(String secret) {
    return Jwe.encrypt(secret, keys);
  }
}
