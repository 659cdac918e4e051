package io.quorate.server.zookeeper.fourletter;

import io.quorate.server.config.ServerConfig;
import io.quorate.server.request.ServerView;
import io.quorate.server.transport.client.ServerInfo;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Returns the answers to {@code conf}, {@code dirs} and {@code envi}. */
final class SetupTexts {
  /** Properties of the JVM in {@code envi}. */
  private static final List<String> PROPERTIES =
      List.of(
          "java.version",
          "java.vendor",
          "java.home",
          "java.class.path",
          "java.library.path",
          "java.io.tmpdir",
          "java.compiler",
          "os.name",
          "os.arch",
          "os.version",
          "user.name",
          "user.home",
          "user.dir");

  /** Other system properties can contain passwords, and so can the command line. */
  private static final Pattern HARMLESS_PROPERTY =
      Pattern.compile(
          "(java\\.(class|home|io|library|runtime|specification|vendor|version|vm)"
              + "|sun\\.(arch|boot|cpu|io|jnu|management)|file|line|native|os|path"
              + "|user\\.(country|dir|home|language|name|timezone))(\\..*)?");

  private SetupTexts() {}

  /** Returns the settings that ZooKeeper also has, with its names. */
  static Map<String, Object> settings(ServerInfo info) {
    ServerConfig config = info.config();
    Map<String, Object> values = new LinkedHashMap<>();
    values.put("clientPort", config.client().port());
    values.put("secureClientPort", config.tls().clientPort());
    values.put("dataDir", config.dataDir());
    values.put("dataDirSize", info.snapshotBytes().getAsLong());
    values.put("dataLogDir", config.dataDir());
    values.put("dataLogSize", info.logBytes().getAsLong());
    values.put("maxClientCnxns", config.client().connectionsPerAddressMax());
    values.put("minSessionTimeout", config.client().sessionTimeoutMin().toMillis());
    values.put("maxSessionTimeout", config.client().sessionTimeoutMax().toMillis());
    values.put("serverId", config.serverId());
    return values;
  }

  /** Writes the end of {@code conf}, which a single server does not have. */
  static void membership(ServerInfo info, ServerView server, StringBuilder text) {
    if (server.members().servers().size() > 1) {
      line(text, "electionPort", 0); // there is none
      line(text, "quorumPort", info.config().ensemble().port());
      line(text, "peerType", server.status().role().equals("observer") ? 1 : 0);
      text.append("membership: \n").append(server.members());
    }
  }

  static String dirs(ServerInfo info) {
    return "datadir_size: %d\nlogdir_size: %d\n"
        .formatted(info.snapshotBytes().getAsLong(), info.logBytes().getAsLong());
  }

  static Map<String, Object> environment(ServerInfo info) {
    Map<String, Object> values = new LinkedHashMap<>();
    values.put("zookeeper.version", ServerTexts.version(info));
    values.put("host.name", info.config().self().address().host());
    PROPERTIES.forEach(name -> values.put(name, System.getProperty(name, "<NA>")));
    Runtime runtime = Runtime.getRuntime();
    values.put("os.memory.free", megabytes(runtime.freeMemory()));
    values.put("os.memory.max", megabytes(runtime.maxMemory()));
    values.put("os.memory.total", megabytes(runtime.totalMemory()));
    return values;
  }

  static Map<String, String> systemProperties() {
    Map<String, String> values = new TreeMap<>();
    for (String name : System.getProperties().stringPropertyNames()) {
      values.put(
          name, HARMLESS_PROPERTY.matcher(name).matches() ? System.getProperty(name, "") : "***");
    }
    values.keySet().removeAll(Set.of("command", "error")); // the answer has these fields
    return values;
  }

  static String lines(Map<String, Object> values) {
    StringBuilder text = new StringBuilder();
    values.forEach((key, value) -> line(text, key, value));
    return text.toString();
  }

  private static String megabytes(long bytes) {
    return (bytes >> 20) + "MB";
  }

  private static void line(StringBuilder text, String key, Object value) {
    text.append(key).append('=').append(value).append('\n');
  }
}
