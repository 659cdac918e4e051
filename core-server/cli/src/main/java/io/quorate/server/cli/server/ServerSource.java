package io.quorate.server.cli.server;

import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.config.ConfigException;
import io.quorate.server.config.ConfigParser;
import io.quorate.server.config.ConfigProblem;
import io.quorate.server.config.Environment;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.zookeeper.config.DynamicConfigFile;
import io.quorate.server.zookeeper.config.ZooCfg;
import io.quorate.server.zookeeper.config.ZooImage;
import io.quorate.server.zookeeper.config.ZooKeeperMembers;
import io.quorate.server.zookeeper.migration.ContainerVolumes;
import io.quorate.server.zookeeper.migration.HostDirectories;
import io.quorate.server.zookeeper.migration.ZooKeeperData;
import io.quorate.server.zookeeper.migration.ZooKeeperVolume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
   * @param notesDataDir whether the server notes its data.dir in ZooKeeper's dataDir
   * @param notes settings that have no effect
   * @param zooKeeper null unless the server may replace a ZooKeeper server
   * @param needsAdminPort false if a zoo.cfg does not mention the port, which another server may
   *     use
   * @param dynamicFile null unless the server has to rewrite one
   */
  record Found(
      ServerConfig config,
      boolean notesDataDir,
      List<String> notes,
      @Nullable ZooKeeperVolume zooKeeper,
      ZooKeeperMembers members,
      boolean needsAdminPort,
      @Nullable DynamicConfigFile dynamicFile,
      List<ConfigProblem> lostOptions) {
    void noteDataDir(Consumer<String> warnings) {
      if (zooKeeper != null && notesDataDir) {
        new HostDirectories(ROOT, config.dataDir()).noteDataDir(zooKeeper, warnings);
      }
    }
  }

  /**
   * @param defaults further settings by their names, which need Quorate's own format
   */
  Found read(Environment environment, Map<String, String> defaults, Consumer<String> warnings)
      throws IOException {
    Found found = find(environment, defaults);
    if (!found.lostOptions().isEmpty()) {
      throw new ConfigException(found.lostOptions());
    }
    HostDirectories host = new HostDirectories(ROOT, found.config().dataDir());
    if (found.zooKeeper() != null) {
      host.requireNoHiddenData(found.zooKeeper());
      if (found.notesDataDir()) {
        host.requireNotedDataDir(found.zooKeeper());
      }
      if (!container) {
        host.checkEmptyStart(found.zooKeeper(), warnings);
      }
    }
    host.requireSafetyFromPurge(warnings);
    return found;
  }

  /** Reads the members again. A changed start script must not end a standby. */
  ZooKeeperMembers readMembers(Environment environment) throws IOException {
    return find(environment, Map.of()).members();
  }

  private Found find(Environment environment, Map<String, String> defaults) throws IOException {
    if (container) {
      return readContainer(new ZooImage(environment), defaults);
    }
    if (zooCfg != null && !defaults.isEmpty()) {
      throw new IllegalArgumentException("--stateful-set does not work with --zoo-cfg");
    }
    if (zooCfg != null) {
      return of(ZooCfg.read(zooCfg, environment));
    }
    if (config == null && environment.namesWith("").noneMatch(Environment::isSetting)) {
      throw new IllegalArgumentException(
          "expected --config FILE, --zoo-cfg FILE, or settings in variables such as"
              + " QUORATE_DATA_DIR");
    }
    return new Found(
        ConfigParser.read(config, environment, defaults),
        false,
        List.of(),
        null,
        ZooKeeperMembers.UNKNOWN,
        true,
        null,
        List.of());
  }

  private static Found of(ZooCfg.Translated translated) {
    return new Found(
        translated.config(),
        true,
        translated.notes(),
        new ZooKeeperVolume(translated.zooKeeperData(), translated.zooKeeperLog()),
        translated.members(),
        translated.namesAdminPort(),
        translated.dynamicFile(),
        translated.lostOptions());
  }

  /** A container behaves like one of ZooKeeper, unless it has a list of servers in our format. */
  private static Found readContainer(ZooImage image, Map<String, String> given) throws IOException {
    Environment environment = image.environment();
    Path file = image.configDirectory().resolve("quorate.conf");
    String servers = Environment.variableFor("ensemble.servers");
    if (given.isEmpty() && !Files.exists(file) && environment.get(servers).isEmpty()) {
      return of(zooCfgOf(image));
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
    volumes.requireOneHistory(config.dataDir());
    ContainerVolumes.requireAccess(volumes.data(), volumes.log());
    ZooKeeperVolume volume = new ZooKeeperVolume(volumes.data(), volumes.log());
    // Containers without anything of ZooKeeper can share one volume.
    boolean isMigrated =
        volume.directories().hasData() || Files.exists(volume.directories().noteFile());
    return new Found(
        config, isMigrated, List.of(), volume, ZooKeeperMembers.UNKNOWN, true, null, List.of());
  }

  /** Returns ZooKeeper's configuration of a container, with the directories in its volumes. */
  static ZooCfg.Translated zooCfgOf(ZooImage image) throws IOException {
    return image.hasFile() ? readContainerFile(image) : readContainerVariables(image);
  }

  private static ZooCfg.Translated readContainerVariables(ZooImage image) throws IOException {
    ContainerVolumes.Found volumes = search(image);
    ContainerVolumes.requireAccess(volumes.data(), volumes.log());
    ZooCfg.Translated read = ZooCfg.read(image, volumes.data(), volumes.log(), volumes.dataDir());
    volumes.requireOneHistory(read.config().dataDir());
    // Another image may have had its list of servers in a file or in variables that we do not read.
    if (image.dataDirectory() == null && !image.listsServers()) {
      volumes.requireStandalone(read.config().dataDir());
    }
    return read;
  }

  private static ZooCfg.Translated readContainerFile(ZooImage image) throws IOException {
    ZooCfg.Translated read = ZooCfg.read(image);
    Path data = read.zooKeeperData();
    Path log = Objects.requireNonNullElse(read.zooKeeperLog(), data);
    ContainerVolumes.requireAccess(data, log);
    if (!ZooKeeperData.isIn(data) && !ZooKeeperData.isIn(log) && image.dataDirectory() == null) {
      ContainerVolumes.requireNoData(ROOT, data, read.config().dataDir());
    }
    return read;
  }

  private static ContainerVolumes.Found search(ZooImage image) throws IOException {
    return ContainerVolumes.search(ROOT, image.dataDirectory(), image.logDirectory());
  }
}
