package io.quorate.server.zookeeper.fourletter;

import io.quorate.server.config.ServerConfig;
import io.quorate.server.request.ServerView;
import io.quorate.server.transport.client.ServerInfo;
import java.util.List;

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

  private SetupTexts() {}

  /** Returns the settings that ZooKeeper also has, with its names. */
  static String conf(ServerInfo info) {
    ServerConfig config = info.config();
    StringBuilder text = new StringBuilder();
    line(text, "clientPort", config.client().port());
    line(text, "secureClientPort", config.tls().clientPort());
    line(text, "dataDir", config.dataDir());
    line(text, "dataDirSize", info.snapshotBytes().getAsLong());
    line(text, "dataLogDir", config.dataDir());
    line(text, "dataLogSize", info.logBytes().getAsLong());
    line(text, "maxClientCnxns", config.client().connectionsPerAddressMax());
    line(text, "minSessionTimeout", config.client().sessionTimeoutMin().toMillis());
    line(text, "maxSessionTimeout", config.client().sessionTimeoutMax().toMillis());
    line(text, "serverId", config.serverId());
    return text.toString();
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

  static String envi(ServerInfo info) {
    StringBuilder text = new StringBuilder("Environment:\n");
    line(text, "zookeeper.version", ServerTexts.version(info));
    line(text, "host.name", info.config().self().address().host());
    PROPERTIES.forEach(name -> line(text, name, System.getProperty(name, "<NA>")));
    Runtime runtime = Runtime.getRuntime();
    line(text, "os.memory.free", megabytes(runtime.freeMemory()));
    line(text, "os.memory.max", megabytes(runtime.maxMemory()));
    line(text, "os.memory.total", megabytes(runtime.totalMemory()));
    return text.toString();
  }

  private static String megabytes(long bytes) {
    return (bytes >> 20) + "MB";
  }

  private static void line(StringBuilder text, String key, Object value) {
    text.append(key).append('=').append(value).append('\n');
  }
}
