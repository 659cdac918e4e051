package io.quorate.server.cli.standby;

import io.quorate.server.backup.NewEnsemble;
import io.quorate.server.config.HostPort;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.security.Security;
import io.quorate.server.storage.file.RealDisk;
import io.quorate.server.zookeeper.migration.ImportException;
import io.quorate.server.zookeeper.migration.ImportRequiredException;
import io.quorate.server.zookeeper.migration.StateImport;
import io.quorate.server.zookeeper.migration.ZooKeeperData;
import io.quorate.server.zookeeper.migration.ZooKeeperDirectories;
import io.quorate.server.zookeeper.migration.ZooKeeperVolume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What a server does before it starts beside the data of ZooKeeper.
 *
 * <ol>
 *   <li>While ZooKeeper runs anywhere, it follows the log of the local server, and leaves its ports
 *       alone.
 *   <li>Then it holds the client ports, reads the rest, and calls the other servers.
 *   <li>When all voters are there, they make their {@link Comparison}.
 * </ol>
 *
 * <p>Until the third step it changes no file of ZooKeeper, so ZooKeeper can return.
 */
public final class Standby {
  private static final Duration PAUSE_MIN = Duration.ofMillis(50);
  private static final Duration PAUSE_MAX = Duration.ofSeconds(2);

  /** Between two checks that read all znodes, or all files after a failure. */
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

  /** The process that runs the standby. */
  public interface Host {
    void info(String text);

    void warning(String text);

    /** Whether the process has been asked to end. */
    boolean stops();

    /** Uses the time in which ZooKeeper still runs to shorten the start of the server. */
    void warmUp() throws InterruptedException;
  }

  private final ServerConfig config;
  private final ZooKeeperVolume volume;
  private final ZooKeeperDirectories files;
  private final ZooKeeperPorts ports;
  private final Host host;

  /** Null until it is read, and if that fails. */
  private @Nullable ZooKeeperData data;

  private String readiness = "";
  private String waitsFor = "";
  private long nextCheckNanos = System.nanoTime();
  private boolean hasRehearsed;

  private Standby(ServerConfig config, ZooKeeperVolume volume, ZooKeeperPorts ports, Host host) {
    this.config = config;
    this.volume = volume;
    files = volume.directories();
    this.ports = ports;
    this.host = host;
  }

  /**
   * Waits until a server may start.
   *
   * @param addresses where ZooKeeper's servers listen as long as they run, as far as known
   * @return the configuration of the server; null if the process is to end
   * @throws ImportRequiredException if an operator must act; the message says how
   */
  public static @Nullable ServerConfig await(
      ServerConfig config, ZooKeeperVolume volume, List<HostPort> addresses, Host host)
      throws IOException, InterruptedException {
    Path target = config.dataDir();
    if (Files.exists(RealDisk.retiredFile(target))) {
      throw new ImportRequiredException(
          "%s was handed back to ZooKeeper. To replace ZooKeeper again, move it away on every server."
              .formatted(target));
    }
    ZooKeeperDirectories files = volume.directories();
    if (!files.hasData()) {
      return config;
    }
    ServerConfig importing = config.with("ensemble.founding.needs.import", true);
    if (RealDisk.hasHistory(target) && !RealDisk.isBeingImported(target)) {
      if ((volume.hasLog() && !files.isFenced()) || files.hasWrittenSinceFence()) {
        throw twoHistories(volume, target);
      }
      if (config.founds()) {
        files.markImported(); // in case a crash came between the import and this note
      }
      return importing;
    }
    boolean isRepeated = files.isFenced();
    files.requireWritable();
    if (config.founds() && !isRepeated) {
      NewEnsemble.requireEmpty(target);
    }
    try (Security security = new Security(config);
        ZooKeeperPorts ports = new ZooKeeperPorts(config, addresses)) {
      if (!new Standby(config, volume, ports, host).run(security)) {
        return null;
      }
    }
    // ZooKeeper was the only ensemble until now, so there is no other one to listen for.
    return isRepeated ? importing : importing.with("ensemble.founding.delay", "0s");
  }

  /**
   * Returns a check for a running server. A standby cannot see the ports of a ZooKeeper in another
   * container, so that may still run.
   *
   * @param stop gets the reason if ZooKeeper has written since the takeover
   */
  public static Runnable watch(ZooKeeperVolume volume, Path target, Consumer<IOException> stop) {
    AtomicLong seen = new AtomicLong();
    return () -> {
      try {
        long modified = volume.directories().lastModified();
        if (seen.getAndSet(modified) != modified && volume.directories().hasWrittenSinceFence()) {
          stop.accept(twoHistories(volume, target));
        }
      } catch (IOException e) {
        seen.set(0); // an operator may be deleting the files
      }
    };
  }

  private static ImportRequiredException twoHistories(ZooKeeperVolume volume, Path target) {
    return new ImportRequiredException(
        """
        Both %s and %s contain data, and ZooKeeper may have written to its files since the import.
        To import them again and lose the writes to Quorate, move %1$s away and delete %3$s on every server.
        To continue without the writes to ZooKeeper, move its directories version-2 away on every server.\
        """
            .formatted(target, volume.snapshots(), volume.directories().fenceFile()));
  }

  private boolean run(Security security) throws IOException, InterruptedException {
    while (awaitEndOfZooKeeper()) {
      readTheRest();
      requireDataDirectory();
      Peers.State state = data == null ? Peers.State.DAMAGED : Peers.State.READY;
      try (Peers peers = new Peers(security, state, host::stops);
          Comparison comparison = new Comparison(config, volume, data, peers, host::info)) {
        data = null;
        if (compare(comparison)) {
          return true;
        }
      }
      ports.close();
    }
    return false;
  }

  // --- while ZooKeeper runs ----------------------------------------------------------------------

  /** Returns true with the client ports held, or false if the process is to end. */
  private boolean awaitEndOfZooKeeper() throws IOException, InterruptedException {
    long hereNanos = System.nanoTime();
    while (!host.stops()) {
      String running = ports.holdUnlessRunning();
      if (running == null) {
        return true;
      }
      follow();
      if (running.equals(ZooKeeperPorts.HERE)) {
        hereNanos = System.nanoTime();
      }
      report("waits, because ZooKeeper runs " + running);
      // Another server logs each call, so calls become rarer if this machine stays down.
      long pauseNanos = Math.min(PAUSE_MAX.toNanos(), (System.nanoTime() - hereNanos) / 100);
      TimeUnit.NANOSECONDS.sleep(Math.max(PAUSE_MIN.toNanos(), pauseNanos));
    }
    return false;
  }

  private void follow() throws IOException, InterruptedException {
    try {
      if (data != null && !catchUp(data, false)) {
        data = null;
        nextCheckNanos = System.nanoTime();
      }
      if (System.nanoTime() - nextCheckNanos >= 0) {
        nextCheckNanos = System.nanoTime() + CHECK_INTERVAL.toNanos();
        if (!hasRehearsed) {
          rehearse();
          requireDataDirectory();
          host.warmUp();
          hasRehearsed = true;
        }
        data = data == null ? volume.read() : data;
        StateImport.requireSupported(data);
        setReadiness("is ready to take over");
      }
    } catch (ImportException | NoSuchFileException e) { // ZooKeeper also deletes old files
      setReadiness("is NOT READY: " + e.getMessage());
    }
  }

  private static boolean catchUp(ZooKeeperData data, boolean hasStopped) throws IOException {
    try {
      return data.catchUp(hasStopped);
    } catch (ImportException | NoSuchFileException e) {
      return false; // reading all files tells whether they are damaged
    }
  }

  /** Converts the data once, to show now what would fail or change later. */
  private void rehearse() throws IOException {
    ZooKeeperData read = volume.read();
    List<String> remarks = read.remarks();
    StateImport.Result result = StateImport.of(read, System.currentTimeMillis());
    remarks.forEach(remark -> host.info("rehearsal: " + remark));
    result.remarks().forEach(remark -> host.info("rehearsal: " + remark));
    long neededBytes = result.state().stateBytes();
    if (neededBytes > config.memoryBudgetBytes() / 2) {
      host.warning(
          "rehearsal: the data needs %d MiB, and the server refuses writes near %d MiB. Raise -Xmx"
              .formatted(neededBytes >> 20, config.memoryBudgetBytes() >> 20));
    }
  }

  /** Fails while ZooKeeper can still return, if the server could not write its directory. */
  private void requireDataDirectory() {
    RealDisk.open(config.dataDir()).close();
  }

  private void setReadiness(String text) {
    if (!text.equals(readiness)) {
      readiness = text;
      host.info("standby " + config.serverId() + " " + text);
    }
  }

  private void report(String text) {
    if (!text.equals(waitsFor)) {
      waitsFor = text;
      host.info("standby " + config.serverId() + " " + text);
    }
  }

  // --- after its end -----------------------------------------------------------------------------

  private void readTheRest() throws IOException {
    try {
      if (data == null || !catchUp(data, true)) {
        data = null; // the heap may not hold both
        data = volume.read();
      }
      data.remarks().forEach(host::info);
    } catch (ImportException e) {
      if (Comparison.votersOf(config).equals(List.of(config.serverId()))) {
        throw e;
      }
      host.warning("This server relies on the data of the others: " + e.getMessage());
      return;
    }
    StateImport.requireSupported(data);
  }

  /** Returns true if the server can start, or false if ZooKeeper is back or the process ends. */
  private boolean compare(Comparison comparison) throws IOException, InterruptedException {
    long nextCallNanos = System.nanoTime() + PAUSE_MAX.toNanos();
    String running = null;
    while (!host.stops()) {
      String missing = comparison.advance();
      if (missing == null) {
        return true;
      }
      if (System.nanoTime() - nextCallNanos >= 0) {
        running = ports.runningElsewhere();
        nextCallNanos = System.nanoTime() + PAUSE_MAX.toNanos();
      }
      if (running != null && !files.isFenced()) {
        return false;
      }
      report(running == null ? missing : "waits. Stop the ZooKeeper server " + running);
    }
    return false;
  }
}
