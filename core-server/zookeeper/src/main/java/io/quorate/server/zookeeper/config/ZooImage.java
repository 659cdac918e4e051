package io.quorate.server.zookeeper.config;

import io.quorate.server.config.ConfigException;
import io.quorate.server.config.ConfigProblem;
import io.quorate.server.config.Environment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The variables and the paths of ZooKeeper's official container image, as of version 3.9.4. */
public record ZooImage(Environment environment) {
  private static final Path SOURCE = Path.of("ZOO_ variables");
  private static final Path FILE_OF_BITNAMI = Path.of("/opt/bitnami/zookeeper/conf/zoo.cfg");
  private static final String SERVERS = "ZOO_SERVERS";
  private static final String EXTRA = "ZOO_CFG_EXTRA";

  /** The settings of a {@code zoo.cfg} by their variables. */
  private static final Map<String, String> SETTINGS =
      Map.of(
          "ZOO_TICK_TIME", "tickTime",
          "ZOO_INIT_LIMIT", "initLimit",
          "ZOO_SYNC_LIMIT", "syncLimit",
          "ZOO_AUTOPURGE_SNAPRETAINCOUNT", "autopurge.snapRetainCount",
          "ZOO_AUTOPURGE_PURGEINTERVAL", "autopurge.purgeInterval",
          "ZOO_MAX_CLIENT_CNXNS", "maxClientCnxns",
          "ZOO_STANDALONE_ENABLED", "standaloneEnabled",
          "ZOO_ADMINSERVER_ENABLED", "admin.enableServer",
          "ZOO_4LW_COMMANDS_WHITELIST", "4lw.commands.whitelist");

  /** These variables have an effect even if there is a {@code zoo.cfg}. */
  private static final Set<String> PLACES =
      Set.of("ZOO_CONF_DIR", "ZOO_DATA_DIR", "ZOO_DATA_LOG_DIR", "ZOO_MY_ID");

  /**
   * Variables of the images of Bitnami and Confluent. Without them, a server would be open or have
   * a wrong id.
   */
  private static final List<String> REFUSED =
      List.of(
          "ZOO_SERVER_",
          "ZOO_ENABLE_AUTH",
          "ZOO_ENABLE_QUORUM_AUTH",
          "ZOO_TLS_",
          "ZOOKEEPER_SERVER",
          "ZOOKEEPER_SSL_",
          "ZOOKEEPER_SECURE_");

  private String get(String variable, String otherwise) {
    return environment.get(variable).isEmpty() ? otherwise : environment.get(variable);
  }

  /** Returns the directory for configuration files. */
  public Path configDirectory() {
    return Path.of(get("ZOO_CONF_DIR", "/conf"));
  }

  /** Returns the value of {@code ZOO_DATA_DIR}; null if it is not set. */
  public @Nullable Path dataDirectory() {
    return directory("ZOO_DATA_DIR");
  }

  /** Returns the value of {@code ZOO_DATA_LOG_DIR}; null if it is not set. */
  public @Nullable Path logDirectory() {
    return directory("ZOO_DATA_LOG_DIR");
  }

  private @Nullable Path directory(String variable) {
    String value = environment.get(variable);
    return value.isEmpty() ? null : Path.of(value).toAbsolutePath().normalize();
  }

  Path file() {
    Path usual = configDirectory().resolve("zoo.cfg");
    return !Files.exists(usual) && Files.exists(FILE_OF_BITNAMI) ? FILE_OF_BITNAMI : usual;
  }

  /** Returns whether a {@code zoo.cfg} replaces the variables. */
  public boolean hasFile() {
    return Files.exists(file());
  }

  /** Returns whether the variables name the servers of an ensemble. */
  public boolean listsServers() {
    return (environment.get(SERVERS) + environment.get(EXTRA)).contains("server.");
  }

  String id() {
    return get("ZOO_MY_ID", "1");
  }

  /** Returns the file and the variables that the user has given to configure ZooKeeper. */
  public List<String> sources() {
    return Stream.concat(
            hasFile() ? Stream.of(file().toString()) : Stream.empty(),
            variables().filter(name -> isSetting(name) || isRefused(name)))
        .toList();
  }

  private Stream<String> variables() {
    return Stream.concat(environment.namesWith("ZOO_"), environment.namesWith("ZOOKEEPER_"));
  }

  private static boolean isSetting(String variable) {
    return SETTINGS.containsKey(variable) || variable.equals(SERVERS) || variable.equals(EXTRA);
  }

  private boolean isRefused(String variable) {
    return REFUSED.stream().anyMatch(variable::startsWith)
        && !List.of("", "no", "false").contains(environment.get(variable));
  }

  ZooCfgFile variablesAsFile(Path data, Path log, Path ourData) {
    List<String> lines = new ArrayList<>();
    lines.add("dataDir=" + escaped(data));
    lines.add("dataLogDir=" + escaped(log));
    if (!ourData.startsWith(data)) {
      lines.add(ZooCfg.OURS + "data.dir=" + escaped(ourData));
    }
    // The image has other defaults than ZooKeeper itself. A later line replaces an earlier one.
    lines.add("tickTime=2000");
    lines.add("maxClientCnxns=60");
    SETTINGS.forEach(
        (variable, setting) -> {
          if (!environment.get(variable).isEmpty()) {
            lines.add(setting + "=" + environment.get(variable));
          }
        });
    String words = get(SERVERS, "clientPort=2181") + " " + environment.get(EXTRA);
    lines.addAll(List.of(words.split("\\s")));
    try {
      return ZooCfgFile.parse(SOURCE, String.join("\n", lines), false);
    } catch (IOException e) {
      throw ConfigException.ofFile(SOURCE, "settings of a zoo.cfg", String.valueOf(e.getMessage()));
    }
  }

  private static String escaped(Path path) {
    return path.toString().replace("\\", "\\\\");
  }

  /** Adds a problem or a note for each variable that has no effect. */
  void checkVariables(List<ConfigProblem> problems, List<String> notes) {
    for (String name : variables().toList()) {
      if (isRefused(name)) {
        problems.add(
            new ConfigProblem(
                "environment",
                0,
                name,
                "a variable of ZooKeeper's official image (see docs/operations/containers.md)",
                "one of another image"));
      } else if (isSetting(name) && hasFile()) {
        notes.add(name + " is not used, because " + file() + " exists");
      } else if (!isSetting(name) && !PLACES.contains(name)) {
        notes.add(name + " is not used");
      }
    }
  }
}
