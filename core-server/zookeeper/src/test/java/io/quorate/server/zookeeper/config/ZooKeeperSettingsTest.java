package io.quorate.server.zookeeper.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.config.ConfigException;
import io.quorate.server.config.Environment;
import io.quorate.server.config.TreeConfig;
import io.quorate.server.zookeeper.ZooCfgFiles;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Goal: no ZooKeeper setting is silently ignored. Method: reads the property names from ZooKeeper's
 * class files, and gives each to a server.
 */
class ZooKeeperSettingsTest {
  private static final Pattern PROPERTY =
      Pattern.compile(
          "(zookeeper|znode\\.container|readonlymode|jute|leader|follower)\\.[A-Za-z0-9_.-]*[^.]");

  /** Properties that only a client reads, or that are the beginning of others. */
  private static final Pattern OTHER =
      Pattern.compile("zookeeper\\.(version|configuration|client[A-Z].*|disableAutoWatchReset)");

  /** As read by QuorumPeerConfig, which compares them one by one. */
  private static final List<String> KEYS =
      List.of(
          "autopurge.purgeInterval autopurge.snapRetainCount clientPortListenBacklog"
              .concat(" connectToLearnerMasterLimit dataLogDir electionAlg group.1 weight.1")
              .concat(" initLimit jvm.pause.info-threshold.ms jvm.pause.monitor")
              .concat(" localSessionsEnabled localSessionsUpgradingEnabled maxClientCnxns")
              .concat(" maxSessionTimeout metricsProvider.className metricsProvider.httpPort")
              .concat(" minSessionTimeout multiAddress.enabled observerMasterPort oraclePath")
              .concat(" peerType portUnification quorum.auth.enableSasl quorum.cnxn.threads.size")
              .concat(" quorumListenOnAllIPs reconfigEnabled secureClientPort")
              .concat(" secureClientPortAddress sslQuorum sslQuorumReloadCertFiles")
              .concat(" standaloneEnabled syncEnabled syncLimit tickTime version")
              .split(" "));

  @TempDir private Path directory;

  private ZooCfg.Translated read(String line, Map<String, String> properties) throws IOException {
    Path file = directory.resolve("zoo.cfg");
    ZooCfgFiles.write(file, "dataDir=" + directory + "\nclientPort=2181\n" + line);
    return ZooCfg.read(file, properties, new Environment(Map.of(), "n1"));
  }

  /** The text constants of a class file. */
  private static List<String> constants(DataInputStream in) throws IOException {
    List<String> texts = new ArrayList<>();
    in.skipNBytes(8);
    int count = in.readUnsignedShort();
    for (int i = 1; i < count; i++) {
      int tag = in.readUnsignedByte();
      switch (tag) {
        case 1 -> texts.add(in.readUTF());
        case 5, 6 -> {
          in.skipNBytes(8);
          i++; // takes two places
        }
        case 7, 8, 16, 19, 20 -> in.skipNBytes(2);
        case 15 -> in.skipNBytes(3);
        default -> in.skipNBytes(4);
      }
    }
    return texts;
  }

  private static TreeSet<String> propertiesOfZooKeeper() throws IOException {
    TreeSet<String> found = new TreeSet<>();
    String jar =
        ZooKeeperServer.class.getProtectionDomain().getCodeSource().getLocation().getPath();
    try (JarFile classes = new JarFile(jar)) {
      for (JarEntry entry : (Iterable<JarEntry>) classes.stream()::iterator) {
        if (entry.getName().matches("org/apache/zookeeper/(server|common)/.*\\.class")) {
          try (InputStream in = classes.getInputStream(entry)) {
            constants(new DataInputStream(in)).stream()
                .filter(text -> PROPERTY.matcher(text).matches() && !OTHER.matcher(text).matches())
                .forEach(found::add);
          }
        }
      }
    }
    return found;
  }

  /** Whether the setting takes effect, is rejected for its value, or is reported with a reason. */
  private boolean isTakenSeriously(String name, String line, Map<String, String> properties)
      throws IOException {
    try {
      return read(line, properties).notes().stream().noneMatch(note -> note.endsWith(" knows it"));
    } catch (ConfigException e) {
      return e.getMessage().contains(name.replaceFirst("^zookeeper\\.", ""));
    }
  }

  @Test
  void everyPropertyAndKey_isHonouredOrNamedWithItsEffect() throws IOException {
    List<String> ignored = new ArrayList<>();
    TreeSet<String> properties = propertiesOfZooKeeper();
    assertThat(properties).hasSizeGreaterThan(100).contains("zookeeper.skipACL");
    for (String property : properties) {
      if (!isTakenSeriously(property, "", Map.of(property, "x"))) {
        ignored.add("-D" + property);
      }
    }
    for (String key : KEYS) {
      if (!isTakenSeriously(key, key + "=x\n", Map.of())) {
        ignored.add(key);
      }
    }
    assertThat(ignored).isEmpty();
    assertThat(read("", Map.of("znode.container.maxPerMinute", "5")).notes()).hasSize(1);
  }

  /** ZooKeeper reads these three without its prefix, and looks for both kinds at one interval. */
  @Test
  void containers_areDeletedAsThePropertiesSay() throws IOException {
    TreeConfig tree =
        read(
                "",
                Map.of(
                    "znode.container.checkIntervalMs", "50",
                    "znode.container.maxNeverUsedIntervalMs", "700"))
            .config()
            .tree();
    assertThat(tree.containersInterval()).isEqualTo(Duration.ofMillis(50));
    assertThat(tree.dueInterval()).isEqualTo(Duration.ofMillis(50));
    assertThat(tree.containerUnused()).isEqualTo(Duration.ofMillis(700));

    TreeConfig usual = read("", Map.of()).config().tree();
    assertThat(usual.containersInterval()).isEqualTo(Duration.ofMinutes(1));
    assertThat(usual.containerUnused()).as("for ever").isGreaterThan(Duration.ofDays(9_000));
  }
}
