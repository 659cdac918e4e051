package io.quorate.server.cli.server;

import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.config.ConfigParser;
import io.quorate.server.config.Environment;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.storage.file.RealDisk;
import io.quorate.server.zookeeper.config.RunningZooKeeper;
import io.quorate.server.zookeeper.config.ZooCfg;
import io.quorate.server.zookeeper.config.ZooImage;
import io.quorate.server.zookeeper.config.ZooKeeperMembers;
import io.quorate.server.zookeeper.migration.ContainerVolumes;
import io.quorate.server.zookeeper.migration.DirectoryFact;
import io.quorate.server.zookeeper.migration.DirectoryRules;
import io.quorate.server.zookeeper.migration.HostDirectories;
import io.quorate.server.zookeeper.migration.ZooKeeperVolume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options of {@code quorate server} that say where its configuration is. At most one is set.
 */
final class ServerSource {
  static final Path ROOT = Path.of("/");

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "Configuration file; see docs/operations/configuration.md.")
  private @Nullable Path config;

  @Option(
      names = "--zoo-cfg",
      paramLabel = "FILE",
      description = {
        "Configuration file of a ZooKeeper server that this one replaces. The server waits in"
            + " standby until ZooKeeper has stopped everywhere. See"
            + " docs/operations/migrate-from-zookeeper.md."
      })
  private @Nullable Path zooCfg;

  @Option(
      names = "--container",
      description =
          "Use the files, variables and defaults of the image, which include those of ZooKeeper's"
              + " image. See docs/operations/containers.md.")
  private boolean container;

  /**
   * A configuration with what belongs to it.
   *
   * @param cfg null without a configuration of ZooKeeper
   * @param zooKeeper null unless the server may replace a ZooKeeper server
   * @param notesDataDir whether the server notes its data.dir in ZooKeeper's dataDir
   * @param ofContainer the facts about the volumes; empty on a host
   */
  record Found(
      ServerConfig config,
      ZooCfg.@Nullable Translated cfg,
      @Nullable ZooKeeperVolume zooKeeper,
      boolean notesDataDir,
      Map<DirectoryFact, Object> ofContainer) {
    static Found of(ZooCfg.Translated cfg, Map<DirectoryFact, Object> ofContainer) {
      return new Found(cfg.config(), cfg, volumeOf(cfg), true, ofContainer);
    }

    /**
     * Exists once the server has run with a zoo.cfg. After an import, a history is no proof of
     * that.
     */
    Path startMark() {
      return config.dataDir().resolve("started-with-zoo-cfg");
    }

    ZooKeeperMembers members() {
      return cfg == null ? ZooKeeperMembers.UNKNOWN : cfg.members();
    }

    /** Fails if the server must not use a data directory. Otherwise it returns the warnings. */
    List<String> checkDirectories(Path dataDir) throws IOException {
      var facts = new HostDirectories(ROOT, dataDir).facts(zooKeeper, notesDataDir, ofContainer);
      DirectoryRules.refusal(facts)
          .ifPresent(
              text -> {
                throw new CommandFailure(ExitCodes.CONFIG, text);
              });
      return DirectoryRules.warnings(facts);
    }

    void noteDataDir(Consumer<String> warnings) {
      if (zooKeeper != null && notesDataDir) {
        new HostDirectories(ROOT, config.dataDir()).noteDataDir(zooKeeper, warnings);
      }
    }
  }

  /**
   * Reads the configuration, and checks the directories and ZooKeeper's options.
   *
   * @param defaults further settings by their names, which need Quorate's own format
   */
  Found read(Environment environment, Map<String, String> defaults, Consumer<String> warnings)
      throws IOException {
    Found found = find(environment, defaults);
    ServerConfig settings = found.config();
    found.checkDirectories(settings.dataDir()).forEach(warnings);
    ZooCfg.Translated cfg = found.cfg();
    if (cfg != null) {
      boolean isFirstStart = !Files.exists(found.startMark());
      cfg.options().check(RunningZooKeeper.at(settings.client()), isFirstStart);
      cfg.notes().forEach(warnings);
    }
    return found;
  }

  /** Reads the configuration without these checks. */
  Found find(Environment environment, Map<String, String> defaults) throws IOException {
    if (container) {
      return readContainer(new ZooImage(environment), defaults);
    }
    if (zooCfg != null && !defaults.isEmpty()) {
      throw new IllegalArgumentException("--stateful-set does not work with --zoo-cfg");
    }
    if (zooCfg != null) {
      return Found.of(ZooCfg.read(zooCfg, environment), Map.of());
    }
    if (config == null && environment.namesWith("").noneMatch(Environment::isSetting)) {
      throw new IllegalArgumentException(
          "expected --config FILE, --zoo-cfg FILE, or settings in variables such as"
              + " QUORATE_DATA_DIR");
    }
    return new Found(ConfigParser.read(config, environment, defaults), null, null, false, Map.of());
  }

  private static ZooKeeperVolume volumeOf(ZooCfg.Translated cfg) {
    return new ZooKeeperVolume(cfg.zooKeeperData(), cfg.zooKeeperLog());
  }

  /** A container behaves like one of ZooKeeper, unless it has a list of servers in our format. */
  private static Found readContainer(ZooImage image, Map<String, String> given) throws IOException {
    Environment environment = image.environment();
    Path file = image.configDirectory().resolve("quorate.conf");
    String servers = Environment.variableFor("ensemble.servers");
    if (given.isEmpty() && !Files.exists(file) && environment.get(servers).isEmpty()) {
      return likeZooKeeper(image);
    }
    if (!image.sources().isEmpty()) {
      throw new CommandFailure(
          ExitCodes.CONFIG,
          "expected either Quorate's configuration (%s, %s) or that of ZooKeeper, but also found %s"
              .formatted(file, servers, String.join(", ", image.sources())));
    }
    ContainerVolumes.Found volumes = search(image);
    Map<String, String> defaults = new HashMap<>(given);
    defaults.put("data.dir", volumes.dataDir().toString());
    ConfigParser.BINDS.forEach(name -> defaults.put(name, "0.0.0.0"));
    ServerConfig config =
        ConfigParser.read(Files.exists(file) ? file : null, environment, defaults);
    ZooKeeperVolume volume = new ZooKeeperVolume(volumes.data(), volumes.log());
    // Containers without anything of ZooKeeper can share one volume.
    boolean isMigrated = volume.hasReadableData() || Files.exists(volume.directories().noteFile());
    return new Found(config, null, volume, isMigrated, volumes.factsWith(config.dataDir(), false));
  }

  /** Returns ZooKeeper's configuration of a container, with the directories in its volumes. */
  static Found likeZooKeeper(ZooImage image) throws IOException {
    boolean isChosen = image.dataDirectory() != null;
    if (image.hasFile()) {
      ZooCfg.Translated read = ZooCfg.read(image);
      boolean isSettled = isChosen || RealDisk.hasHistory(read.config().dataDir());
      return Found.of(read, ContainerVolumes.factsFor(ROOT, volumeOf(read), isSettled));
    }
    ContainerVolumes.Found volumes = search(image);
    ZooCfg.Translated read = ZooCfg.read(image, volumes.data(), volumes.log(), volumes.dataDir());
    // Another image may have had its list of servers in a file or in variables that we do not read.
    return Found.of(
        read, volumes.factsWith(read.config().dataDir(), !isChosen && !image.listsServers()));
  }

  private static ContainerVolumes.Found search(ZooImage image) throws IOException {
    return ContainerVolumes.search(ROOT, image.dataDirectory(), image.logDirectory());
  }
}
