package io.quorate.recipes.internal.stored;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.recipes.UnreadableRecordException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A stored list with one element in each line. A line that begins with a slash is a field, as in
 * {@code /formatVersion 2}.
 *
 * @param fields the lines of the fields that this build does not know
 */
public record StoredLines(List<String> elements, List<String> fields) {

  private static final String VERSION = "/" + StoredFormat.VERSION + " ";

  /**
   * Reads a list without its empty lines.
   *
   * @throws UnreadableRecordException unless this build supports its version
   */
  public static StoredLines decode(StoredFormat format, String path, byte @Nullable [] data) {
    List<String> elements = new ArrayList<>();
    List<String> fields = new ArrayList<>();
    for (String line : (data == null ? "" : new String(data, UTF_8)).lines().toList()) {
      if (line.startsWith(VERSION)) {
        format.requireSupported(path, line.substring(VERSION.length()));
      } else if (!line.isEmpty()) {
        (line.startsWith("/") ? fields : elements).add(line);
      }
    }
    return new StoredLines(elements, fields);
  }

  public byte[] encode() {
    return Stream.concat(elements.stream(), fields.stream())
        .map(line -> line + "\n")
        .collect(Collectors.joining())
        .getBytes(UTF_8);
  }
}
