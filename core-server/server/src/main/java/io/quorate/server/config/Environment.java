package io.quorate.server.config;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The environment variables of a process, and the name of its machine. The variable {@code
 * QUORATE_CLIENT_PORT} contains the setting {@code client.port}.
 *
 * @param hostName empty if it is unknown
 */
public record Environment(Map<String, String> variables, String hostName) {
  public static final Environment EMPTY = new Environment(Map.of(), "");

  private static final String PREFIX = "QUORATE_";

  /** The start script and the tools use these variables. */
  private static final Set<String> OF_TOOLS =
      Set.of(
          "QUORATE_AUTH",
          "QUORATE_CONNECT",
          "QUORATE_ELECTION",
          "QUORATE_FENCING_TOKEN",
          "QUORATE_FILE",
          "QUORATE_LC_ALL",
          "QUORATE_LOCK",
          "QUORATE_LOG",
          "QUORATE_LOG_FORMAT",
          "QUORATE_OPTS",
          "QUORATE_PROCESSES",
          "QUORATE_ROLLOUT",
          "QUORATE_SERVER_OPTS",
          "QUORATE_STAGE",
          "QUORATE_STAGES",
          "QUORATE_TLS",
          "QUORATE_TOKEN_FILE");

  private static final Pattern SERVICE_LINK =
      Pattern.compile("_SERVICE_(?:HOST|PORT)|_PORT_[0-9]{1,5}_(?:TCP|UDP|SCTP)");

  public Environment {
    variables = Map.copyOf(variables);
  }

  /** Returns the environment of this process. */
  public static Environment ofProcess() {
    return new Environment(System.getenv(), nameOfThisMachine());
  }

  /** The JDK tells the name only if it resolves, which it may not in a new container. */
  private static String nameOfThisMachine() {
    try {
      return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
    } catch (IOException notLinux) {
      try {
        return InetAddress.getLocalHost().getHostName();
      } catch (UnknownHostException e) {
        return "";
      }
    }
  }

  /** Returns the stripped value of a variable; empty if it is not set. */
  public String get(String variable) {
    return variables.getOrDefault(variable, "").strip();
  }

  /**
   * Returns the variables with a prefix, in the order of their names. It omits those that
   * Kubernetes adds for each service, such as {@code QUORATE_CLIENT_PORT=tcp://10.96.0.7:2181}.
   */
  public Stream<String> namesWith(String prefix) {
    return new TreeMap<>(variables)
        .keySet().stream()
            .filter(name -> name.startsWith(prefix) && !SERVICE_LINK.matcher(name).find())
            .filter(name -> !name.endsWith("_PORT") || !get(name).contains("://"));
  }

  /** Returns the name of the variable for a setting. */
  public static String variableFor(String setting) {
    return PREFIX + setting.toUpperCase(Locale.ROOT).replace('.', '_');
  }

  /** Returns whether a variable is meant as a setting, although its name may be misspelled. */
  public static boolean isSetting(String variable) {
    return variable.startsWith(PREFIX)
        && !OF_TOOLS.contains(variable)
        && Settings.resemblesOne(settingIn(variable));
  }

  private static String settingIn(String variable) {
    return variable.substring(PREFIX.length()).toLowerCase(Locale.ROOT).replace('_', '.');
  }

  List<ConfigParser.Given> settings() {
    return namesWith(PREFIX)
        .filter(Environment::isSetting)
        .map(
            name ->
                new ConfigParser.Given(
                    settingIn(name), get(name), ConfigParser.Given.IN_ENVIRONMENT, name))
        .toList();
  }

  /** Returns the variables that begin with {@code QUORATE_}, but have no effect. */
  public List<String> unused() {
    return namesWith(PREFIX).filter(name -> !isSetting(name) && !OF_TOOLS.contains(name)).toList();
  }
}
