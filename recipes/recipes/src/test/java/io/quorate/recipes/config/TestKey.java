package io.quorate.recipes.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A new key pair in two files. */
public record TestKey(Path file, Path publicFile) {
  public static TestKey in(Path directory, String name) throws IOException {
    Secrets.NewKey key = Secrets.newKey();
    return new TestKey(
        Files.writeString(directory.resolve(name), key.privateKey()),
        Files.writeString(directory.resolve(name + ".pub"), key.publicKey()));
  }

  public String encrypt(String secret) {
    return Recipients.read(publicFile).encrypt(secret);
  }
}
