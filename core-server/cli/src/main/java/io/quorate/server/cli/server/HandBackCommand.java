package io.quorate.server.cli.server;

import io.quorate.server.cli.command.Subcommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.zookeeper.config.ZooCfg;
import io.quorate.server.zookeeper.config.ZooImage;
import io.quorate.server.zookeeper.migration.HandBack;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code quorate hand-back}. */
@Command(
    name = "hand-back",
    header = "Return the data of a server to ZooKeeper",
    footer = {
      "quorate hand-back --zoo-cfg zoo.cfg --dry-run",
      "quorate hand-back --zoo-cfg zoo.cfg"
    },
    description = {
      "Writes the data of a stopped server as files from which ZooKeeper starts, and names what"
          + " ZooKeeper cannot represent. Run it on every host. The server cannot start afterwards."
          + " See docs/operations/return-to-zookeeper.md.",
      "Exit codes: 0 ZooKeeper can start; 1 refused, and nothing was changed; 69 a directory is in"
          + " use or cannot be written; 78 the configuration is invalid."
    })
@Traits(group = Traits.Group.OPERATE, connects = false)
public final class HandBackCommand extends Subcommand {

  @Option(
      names = "--zoo-cfg",
      paramLabel = "FILE",
      description = "The configuration file with which ZooKeeper will start on this host.")
  private @Nullable Path zooCfg;

  @Option(
      names = "--container",
      description = "Use the files and variables of ZooKeeper's image instead of --zoo-cfg.")
  private boolean container;

  @Option(
      names = "--dry-run",
      description = "Only check and report. This also works while the server runs.")
  private boolean dryRun;

  @Override
  public Integer call() throws IOException {
    if (container == (zooCfg != null)) {
      throw new IllegalArgumentException("expected either --zoo-cfg FILE or --container");
    }
    ServerSource.Found found =
        zooCfg == null
            ? ServerSource.likeZooKeeper(new ZooImage(context().environment()))
            : ServerSource.Found.of(ZooCfg.read(zooCfg, context().environment()), Map.of());
    ZooCfg.Translated cfg = Objects.requireNonNull(found.cfg());
    ServerConfig config = cfg.config();
    HandBack.Target target =
        new HandBack.Target(
            cfg.zooKeeperData(),
            Objects.requireNonNullElse(cfg.zooKeeperLog(), cfg.zooKeeperData()),
            config.serverId(),
            config.ensemble().servers(),
            cfg.members().needsMajority(),
            cfg.allowsTimesToLive());
    Path source = config.dataDir();
    var unused = found.checkDirectories(source);
    List<String> remarks = new ArrayList<>();
    try {
      HandBack handBack = new HandBack(source, target, remarks::add, context()::printPhase);
      if (dryRun) {
        handBack.rehearse();
      } else {
        handBack.run();
      }
    } finally {
      remarks.forEach(context().out()::println);
    }
    return ExitCodes.OK;
  }
}
