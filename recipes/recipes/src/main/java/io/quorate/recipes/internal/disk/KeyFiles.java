package io.quorate.recipes.internal.disk;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads the files with the keys of encrypted values. */
public final class KeyFiles {
  private KeyFiles() {}

  public static byte[] read(Path file) {
    try {
      return Files.readAllBytes(file);
    } catch (IOException e) {
      throw unreadable(file, e);
    }
  }

  /** Reads a location as Spring writes it: a path, optionally after file: or classpath:. */
  public static byte[] read(String location) {
    String resource = location.replaceFirst("^(classpath:)?/?", "");
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    try (InputStream in =
        location.startsWith("file:")
            ? URI.create(location.replace('\\', '/').replace(" ", "%20")).toURL().openStream()
            : loader.getResourceAsStream(resource)) {
      return in == null ? read(Path.of(location)) : in.readAllBytes();
    } catch (IOException e) {
      throw unreadable(location, e);
    }
  }

  private static UncheckedIOException unreadable(Object file, IOException cause) {
    return new UncheckedIOException("Cannot read the key file " + file + ". " + cause, cause);
  }
}
