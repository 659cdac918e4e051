package io.quorate.server.zookeeper.config;

import io.quorate.text.SavedText;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The settings of a {@code zoo.cfg} with their lines. The format is that of Java properties. */
final class ZooCfgFile {
  private static final int FILE_BYTES_MAX = 1 << 20;

  private final Path file;
  private final List<String> lines;
  private final TreeMap<String, String> values = new TreeMap<>();

  private ZooCfgFile(Path file, String text) {
    this.file = file;
    lines = text.lines().toList();
  }

  /**
   * Reads a file.
   *
   * @throws IOException with the reason in its message
   */
  static ZooCfgFile read(Path file) throws IOException {
    if (!Files.exists(file)) {
      throw new NoSuchFileException(file.toString());
    }
    if (Files.size(file) > FILE_BYTES_MAX) {
      throw new IOException("expected at most " + FILE_BYTES_MAX + " bytes, found more");
    }
    return parse(file, SavedText.decode(Files.readAllBytes(file)), true);
  }

  /**
   * Parses a text.
   *
   * @param file names the source in messages
   * @param hasLines whether line numbers mean anything to the user
   */
  static ZooCfgFile parse(Path file, String text, boolean hasLines) throws IOException {
    ZooCfgFile read = new ZooCfgFile(file, hasLines ? text : "");
    Properties properties = new Properties();
    try {
      properties.load(new StringReader(text));
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
    for (String key : properties.stringPropertyNames()) {
      read.values.put(key, properties.getProperty(key).strip());
    }
    return read;
  }

  Path file() {
    return file;
  }

  /** Returns all settings by name. */
  TreeMap<String, String> values() {
    return values;
  }

  @Nullable String get(String key) {
    return values.get(key);
  }

  /** Returns the last line with a setting; 0 if there is none. */
  int lineOf(String key) {
    for (int i = lines.size(); i > 0; i--) {
      String line = lines.get(i - 1).strip();
      if (line.startsWith(key) && line.substring(key.length()).matches("\\s*[=:\\s].*|")) {
        return i;
      }
    }
    return 0;
  }
}
