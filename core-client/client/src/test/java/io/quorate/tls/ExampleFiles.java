package io.quorate.tls;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The keys and certificates that the script {@code tls/create} among the resources has written. */
public final class ExampleFiles {
  public static final String PASSWORD = "changeit";

  private ExampleFiles() {}

  public static byte[] read(String name) {
    try (InputStream in = ExampleFiles.class.getResourceAsStream("/tls/" + name)) {
      return in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Copies a file into a directory, and returns the copy. */
  public static Path copy(String name, Path directory) {
    try {
      return Files.write(directory.resolve(name), read(name));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
