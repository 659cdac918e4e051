package io.quorate.server.config;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads a configuration file strictly, and reports all its problems at once.
 *
 * <p>The file is UTF-8 and has one {@code key = value} per line. A line that begins with {@code #}
 * is a comment; elsewhere a {@code #} belongs to the value. There is no escaping and no
 * continuation. Paths are relative to the directory of the file.
 *
 * <p>A parser reads one file; not thread-safe.
 */
public final class ConfigParser {
  /** A larger file is not a configuration. */
  private static final int FILE_BYTES_MAX = 1 << 20;

  private static final String BYTE_ORDER_MARK = "\uFEFF";

  /** Appended to the name of a secret setting, it names a file whose first line is the secret. */
  private static final String FILE = ".file";

  private final Path file;
  private final List<ConfigProblem> problems = new ArrayList<>();

  /** Settings of the file by name, legal or not. */
  private final Map<String, Given> given = new LinkedHashMap<>();

  /** Values of all settings that the file does not set wrongly. */
  private final Map<String, @Nullable Object> values = new HashMap<>();

  private ConfigParser(Path file) {
    this.file = file;
  }

  /**
   * A setting in a file.
   *
   * @param name of our setting
   * @param text value in the form of our files
   * @param line from 1; 0 if no single line says it
   * @param writtenAs the name in the file, which may have another format
   */
  public record Given(String name, String text, int line, String writtenAs) {}

  /** Reads a file; throws {@link ConfigException} with every problem if it can't be used. */
  public static ServerConfig read(Path file) {
    try {
      long size = Files.size(file);
      if (size > FILE_BYTES_MAX) {
        throw ConfigException.ofFile(file, "at most " + FILE_BYTES_MAX + " bytes", size + " bytes");
      }
      return parse(file, Files.readString(file));
    } catch (CharacterCodingException e) {
      throw ConfigException.ofFile(file, "a text in UTF-8", "bytes that are not");
    } catch (NoSuchFileException e) {
      throw ConfigException.ofFile(file, "a configuration file", "none of that name");
    } catch (IOException e) {
      throw ConfigException.ofFile(file, "a readable configuration file", e.toString());
    }
  }

  /** As {@link #read}, for a text that was already read from {@code file}. */
  public static ServerConfig parse(Path file, String text) {
    ConfigParser parser = new ConfigParser(file);
    // Some editors begin a text in UTF-8 with a byte order mark, which belongs to no line.
    String[] lines = text.replaceFirst("^" + BYTE_ORDER_MARK, "").split("\n", -1);
    for (int i = 0; i < lines.length; i++) {
      String line = lines[i].strip();
      if (!line.isEmpty() && !line.startsWith("#")) {
        parser.parseLine(i + 1, line);
      }
    }
    return parser.finish();
  }

  /** As {@link #read}, for a file of another format in which {@code problems} were found. */
  public static ServerConfig of(Path file, List<Given> settings, List<ConfigProblem> problems) {
    ConfigParser parser = new ConfigParser(file);
    parser.problems.addAll(problems);
    settings.forEach(parser::add);
    return parser.finish();
  }

  // ---- one setting -----------------------------------------------------------------------------

  private void parseLine(int line, String content) {
    int equals = content.indexOf('=');
    if (equals <= 0) {
      // The line is not repeated: it may hold a secret.
      report(line, "line", "key = value", equals == 0 ? "no key" : "no =");
      return;
    }
    String name = content.substring(0, equals).strip();
    add(new Given(name, content.substring(equals + 1).strip(), line, name));
  }

  private void add(Given setting) {
    ConfigKey withoutFile =
        Settings.named(setting.name().replaceFirst(Pattern.quote(FILE) + "$", ""));
    boolean inFile = setting.name().endsWith(FILE) && withoutFile != null && withoutFile.isSecret();
    ConfigKey key = inFile ? withoutFile : Settings.named(setting.name());
    if (key == null) {
      String nearest = Settings.nearestName(setting.name());
      String prefix = setting.writtenAs().replace(setting.name(), "");
      report(
          setting,
          nearest == null ? "a known setting" : "a known setting, such as " + prefix + nearest,
          "an unknown one");
      return;
    }
    Given earlier = given.putIfAbsent(key.name(), setting);
    if (earlier != null && earlier.name().equals(setting.name())) {
      report(setting, "every setting once", "it again; line " + earlier.line() + " has it");
    } else if (earlier != null) {
      report(setting, "either a secret or a file with it", "both; see line " + earlier.line());
    } else if (inFile) {
      readSecret(key, setting);
    } else {
      parseValue(key, setting);
    }
  }

  private void parseValue(ConfigKey key, Given setting) {
    String text = setting.text();
    try {
      Object value = key.parse(text);
      values.put(key.name(), value instanceof Path path ? resolve(path) : value);
    } catch (IllegalArgumentException e) {
      boolean secret = key.isSecret();
      String found = text.isEmpty() ? "nothing" : secret ? "a shorter one" : "\"" + text + "\"";
      report(setting, key.expected(), found);
    }
  }

  private Path resolve(Path path) {
    return file.toAbsolutePath().resolveSibling(path).normalize();
  }

  // ---- all together ----------------------------------------------------------------------------

  private ServerConfig finish() {
    for (ConfigKey key : Settings.ALL) {
      if (given.containsKey(key.name())) {
        continue;
      }
      if (key.isRequired()) {
        report(0, key.name(), key.expected(), "no such setting");
      } else {
        values.putIfAbsent(key.name(), key.defaultValue());
      }
    }
    // Wrong and missing settings have a default or an example here, so that the rest is checked.
    Map<String, @Nullable Object> all = Settings.valuesOf(ServerConfig.defaults());
    all.putAll(values);
    ServerConfig config = Settings.create(ServerConfig.class, all);
    for (Contradictions.Contradiction each : Contradictions.in(config)) {
      // A wrong setting is reported already, and what it contradicts may be right.
      if (values.keySet().containsAll(each.settings())) {
        String name = each.settings().get(0);
        report(
            given.getOrDefault(name, new Given(name, "", 0, name)), each.expected(), each.found());
      }
    }
    if (!problems.isEmpty()) {
      problems.sort(Comparator.comparingInt(p -> p.line() == 0 ? Integer.MAX_VALUE : p.line()));
      throw new ConfigException(problems);
    }
    return config;
  }

  private void readSecret(ConfigKey key, Given setting) {
    Path path = resolve(Path.of(setting.text()));
    try {
      values.put(
          key.name(), key.parse(Files.readString(path).lines().findFirst().orElse("").strip()));
    } catch (NoSuchFileException e) {
      report(setting, "a file with the secret", "no file " + path);
    } catch (IOException e) {
      report(setting, "a file with the secret", e.toString());
    } catch (IllegalArgumentException e) {
      report(setting, key.expected() + " in " + path, "a shorter one");
    }
  }

  private void report(Given setting, String expected, String found) {
    report(setting.line(), setting.writtenAs(), expected, found);
  }

  private void report(int line, String subject, String expected, String found) {
    problems.add(new ConfigProblem(file.toString(), line, subject, expected, found));
  }
}
