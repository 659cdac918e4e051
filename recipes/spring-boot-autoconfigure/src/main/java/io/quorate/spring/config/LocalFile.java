package io.quorate.spring.config;

import io.quorate.spring.QuorateProperties;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The file with the last valid configuration. Only its owner can read it. */
record LocalFile(Path file) {
  /** This key is no path, so no znode has it. */
  private static final String SOURCE = "source";

  /** Returns null if the application keeps no copy. */
  static @Nullable LocalFile of(QuorateProperties properties) {
    String file = properties.config().localCopy();
    return file == null || file.isEmpty() ? null : new LocalFile(Path.of(file).toAbsolutePath());
  }

  private static String source(Levels levels, QuorateProperties properties) {
    return "%s in the namespace %s".formatted(levels.paths(), properties.namespace());
  }

  /** Returns the texts by path, or null if the file does not exist. */
  @Nullable Map<String, String> read(Levels levels, QuorateProperties properties) {
    Properties stored = new Properties();
    try (Reader reader = Files.newBufferedReader(file)) {
      stored.load(reader);
    } catch (NoSuchFileException e) {
      return null;
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot read the local copy " + file, e);
    }
    Object found = stored.remove(SOURCE);
    if (!source(levels, properties).equals(found)) {
      throw new IllegalStateException(
          "No server answers, and the local copy %s does not fit. Expected a copy of %s, found %s."
              .formatted(file, source(levels, properties), found));
    }
    Map<String, String> texts = new TreeMap<>();
    stored.stringPropertyNames().forEach(path -> texts.put(path, stored.getProperty(path)));
    return texts;
  }

  /** Replaces the file atomically. */
  void write(CentralProperties central, QuorateProperties properties) {
    Properties stored = new Properties();
    stored.putAll(central.texts);
    stored.put(SOURCE, source(central.levels, properties));
    try {
      Path directory = Objects.requireNonNull(file.getParent());
      if (!Files.isDirectory(directory)) {
        Files.createDirectories(directory);
      }
      // A temporary file gets permissions for its owner only.
      Path next = Files.createTempFile(directory, "quorate", ".tmp");
      try (FileOutputStream out = new FileOutputStream(next.toFile())) {
        stored.store(out, "The last valid configuration from Quorate");
        out.getFD().sync();
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
      } finally {
        Files.deleteIfExists(next);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot write the local copy %s: %s".formatted(file, e), e);
    }
  }
}
