package io.quorate.server.config;

import io.quorate.text.SavedText;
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
 * Reads a configuration strictly, and reports all its problems at once. A setting in the {@link
 * Environment} replaces the one in the file.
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

  /** Appended to the name of a secret setting, it names a file whose first line is the secret. */
  private static final String FILE = ".file";

  /** Short for the three settings of {@link #BINDS}. */
  static final String BIND = "bind";

  public static final List<String> BINDS = List.of("client.bind", "peer.bind", "admin.bind");
  private static final String SERVER_ID = "server.id";
  private static final String SERVERS = "ensemble.servers";
  private static final String ENVIRONMENT = "environment";

  /** Null if all settings come from the environment. */
  private final @Nullable Path file;

  private final Environment environment;
  private final List<ConfigProblem> problems = new ArrayList<>();

  /** Settings of the file by name, legal or not. */
  private final Map<String, Given> given = new LinkedHashMap<>();

  /** Values of all settings that the file does not set wrongly. */
  private final Map<String, @Nullable Object> values = new HashMap<>();

  private ConfigParser(@Nullable Path file, Environment environment) {
    this.file = file;
    this.environment = environment;
  }

  /**
   * A setting in a file.
   *
   * @param name of our setting
   * @param text value in the form of our files
   * @param line from 1; 0 if no single line says it, or {@link #IN_ENVIRONMENT}
   * @param writtenAs the name in the file, which may have another format
   */
  public record Given(String name, String text, int line, String writtenAs) {
    static final int IN_ENVIRONMENT = -1;

    boolean isVariable() {
      return line == IN_ENVIRONMENT;
    }
  }

  /** Reads a file; throws {@link ConfigException} with every problem if it can't be used. */
  public static ServerConfig read(Path file) {
    return parse(file, textOf(file));
  }

  /**
   * Reads the settings of the environment and of a file.
   *
   * @param file null if there is none
   * @param defaults replace the usual defaults, by the names of the settings
   * @throws ConfigException with every problem if the settings cannot be used
   */
  public static ServerConfig read(
      @Nullable Path file, Environment environment, Map<String, String> defaults) {
    ConfigParser parser = new ConfigParser(file, environment);
    return parser.parse(file == null ? "" : textOf(file), defaults);
  }

  private static String textOf(Path file) {
    try {
      long size = Files.size(file);
      if (size > FILE_BYTES_MAX) {
        throw ConfigException.ofFile(file, "at most " + FILE_BYTES_MAX + " bytes", size + " bytes");
      }
      return SavedText.decodeUnicode(Files.readAllBytes(file));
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
    return new ConfigParser(file, Environment.EMPTY).parse(text, Map.of());
  }

  private ServerConfig parse(String text, Map<String, String> defaults) {
    environment.settings().forEach(this::add);
    String[] lines = text.split("\n", -1);
    for (int i = 0; i < lines.length; i++) {
      String line = lines[i].strip();
      if (!line.isEmpty() && !line.startsWith("#")) {
        parseLine(i + 1, line);
      }
    }
    expandBind();
    defaults.forEach((name, value) -> addUnlessGiven(new Given(name, value, 0, name)));
    return finish();
  }

  /** As {@link #read}, for a file of another format in which {@code problems} were found. */
  public static ServerConfig of(
      Path file, List<Given> settings, List<ConfigProblem> problems, Environment environment) {
    ConfigParser parser = new ConfigParser(file, environment);
    parser.problems.addAll(problems);
    environment.settings().forEach(parser::add);
    settings.forEach(parser::add);
    Given bind = parser.given.get(BIND);
    if (bind != null) { // the other format has its own defaults for these addresses
      parser.report(bind, "one of " + BINDS + " beside the settings of ZooKeeper", BIND);
    }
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
    if (key == null && !setting.name().equals(BIND)) {
      reportUnknown(setting);
      return;
    }
    Given earlier = given.putIfAbsent(key == null ? BIND : key.name(), setting);
    if (earlier != null && earlier.isVariable() && !setting.isVariable()) {
      return;
    }
    if (earlier != null && earlier.name().equals(setting.name())) {
      report(setting, "every setting once", "it again; line " + earlier.line() + " has it");
    } else if (earlier != null) {
      String place = earlier.isVariable() ? earlier.writtenAs() : "line " + earlier.line();
      report(setting, "either a secret or a file with it", "both; see " + place);
    } else if (key != null && inFile) {
      readSecret(key, setting);
    } else if (key != null) {
      parseValue(key, setting);
    }
  }

  private void addUnlessGiven(Given setting) {
    if (!given.containsKey(setting.name())) {
      add(setting);
    }
  }

  private void reportUnknown(Given setting) {
    String nearest = Settings.nearestName(setting.name());
    String expected = "a known setting";
    if (nearest != null) {
      String prefix = setting.writtenAs().replace(setting.name(), "");
      expected +=
          ", such as "
              + (setting.isVariable() ? Environment.variableFor(nearest) : prefix + nearest);
    }
    report(setting, expected, "an unknown one");
  }

  private void parseValue(ConfigKey key, Given setting) {
    String text = setting.text();
    try {
      Object value = key.parse(text);
      values.put(key.name(), value instanceof Path path ? resolve(path, setting) : value);
    } catch (IllegalArgumentException e) {
      boolean secret = key.isSecret();
      String found = text.isEmpty() ? "nothing" : secret ? "a shorter one" : "\"" + text + "\"";
      report(setting, key.expected(), found);
    }
  }

  private Path resolve(Path path, Given setting) {
    return file == null || setting.isVariable()
        ? path.toAbsolutePath().normalize()
        : file.toAbsolutePath().resolveSibling(path).normalize();
  }

  // ---- all together ----------------------------------------------------------------------------

  private void expandBind() {
    Given bind = given.get(BIND);
    if (bind != null) {
      BINDS.forEach(
          name -> addUnlessGiven(new Given(name, bind.text(), bind.line(), bind.writtenAs())));
    }
  }

  /** Takes the id of the only server whose host is this machine. */
  private void findServerId() {
    String host = environment.hostName();
    if (given.containsKey(SERVER_ID)
        || host.isEmpty()
        || !(values.get(SERVERS) instanceof List<?> servers)) {
      return;
    }
    List<PeerAddress> own =
        PeerAddress.onHost(host, servers.stream().map(PeerAddress.class::cast).toList());
    if (own.size() == 1) {
      add(new Given(SERVER_ID, String.valueOf(own.get(0).id()), 0, SERVER_ID));
    } else {
      given.put(SERVER_ID, new Given(SERVER_ID, "", 0, SERVER_ID));
      report(
          0,
          SERVER_ID,
          "this setting, or one server in ensemble.servers with the host name " + host,
          own.isEmpty() ? "neither" : PeerAddress.print(own));
    }
  }

  private ServerConfig finish() {
    findServerId();
    for (ConfigKey key : Settings.ALL) {
      if (given.containsKey(key.name())) {
        continue;
      }
      if (key.isRequired()) {
        String name = file == null ? Environment.variableFor(key.name()) : key.name();
        report(0, name, key.expected(), "no such setting");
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
      throw new ConfigException(problems.stream().distinct().toList());
    }
    return config;
  }

  private void readSecret(ConfigKey key, Given setting) {
    Path path = resolve(Path.of(setting.text()), setting);
    try {
      if (Files.size(path) > FILE_BYTES_MAX) {
        report(
            setting, "a file with the secret", "more than " + FILE_BYTES_MAX + " bytes in " + path);
        return;
      }
      values.put(
          key.name(),
          key.parse(
              SavedText.decodeUnicode(Files.readAllBytes(path))
                  .lines()
                  .findFirst()
                  .orElse("")
                  .strip()));
    } catch (NoSuchFileException e) {
      report(setting, "a file with the secret", "no file " + path);
    } catch (CharacterCodingException e) {
      report(setting, "a text in UTF-8 in " + path, "bytes that are not");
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
    String place = file == null || line == Given.IN_ENVIRONMENT ? ENVIRONMENT : file.toString();
    problems.add(new ConfigProblem(place, Math.max(0, line), subject, expected, found));
  }
}
