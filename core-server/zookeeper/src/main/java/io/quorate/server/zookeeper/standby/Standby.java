package io.quorate.server.zookeeper.standby;

import io.quorate.server.backup.NewEnsemble;
import io.quorate.server.config.ConfigException;
import io.quorate.server.config.Need;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.security.Security;
import io.quorate.server.storage.file.RealDisk;
import io.quorate.server.transport.peer.HostNames;
import io.quorate.server.zookeeper.config.RunningZooKeeper;
import io.quorate.server.zookeeper.config.StartOptions;
import io.quorate.server.zookeeper.config.ZooCfg;
import io.quorate.server.zookeeper.config.ZooKeeperMembers;
import io.quorate.server.zookeeper.migration.ImportException;
import io.quorate.server.zookeeper.migration.ImportRequiredException;
import io.quorate.server.zookeeper.migration.StateImport;
import io.quorate.server.zookeeper.migration.ZooKeeperData;
import io.quorate.server.zookeeper.migration.ZooKeeperDirectories;
import io.quorate.server.zookeeper.migration.ZooKeeperVolume;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What a server does before it starts beside the data of ZooKeeper.
 *
 * <ol>
 *   <li>While ZooKeeper runs anywhere, it follows the log of the local server, leaves its ports
 *       alone, and checks the {@link Readiness} of all standbys.
 *   <li>Then it holds the client ports, reads the rest, and calls the other servers.
 *   <li>When all voters are there, they make their {@link Comparison}.
 * </ol>
 *
 * <p>Until the third step it changes no file of ZooKeeper, so ZooKeeper can return.
 */
public final class Standby {
  private static final Duration PAUSE_MIN = Duration.ofMillis(50);
  private static final Duration PAUSE_MAX = Duration.ofSeconds(2);

  /** Between two questions to the other standbys. */
  private static final Duration UPDATE_INTERVAL = Duration.ofSeconds(1);

  /** Between two checks that read all znodes, or all files after a failure. */
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

  /** The process that runs the standby. */
  public interface Host {
    void info(String text);

    void warning(String text);

    /** Whether the process has been asked to end. */
    boolean stops();

    /** Reads the configuration of ZooKeeper again. */
    ZooKeeperMembers readMembers() throws IOException;

    /** Uses the time in which ZooKeeper still runs to shorten the start of the server. */
    void warmUp() throws InterruptedException;
  }

  private final ServerConfig config;
  private final ZooKeeperVolume volume;
  private final ZooKeeperDirectories files;
  private final ZooCfg.@Nullable Translated cfg;
  private final ZooKeeperMembers members;
  private final ZooKeeperPorts ports;
  private final Security security;
  private final Host host;

  /** Null until it is read, and if that fails. */
  private @Nullable ZooKeeperData data;

  private List<String> problems = List.of();
  private String readiness = "";
  private String waitsFor = "";
  private long nextCheckNanos = System.nanoTime();
  private long checkedZxid = -1;
  private boolean hasRehearsed;
  private boolean isWarm;
  private boolean isOutdated;

  private Standby(
      Security security, ZooKeeperVolume volume, ZooCfg.@Nullable Translated cfg, Host host) {
    this.cfg = cfg;
    members = cfg == null ? ZooKeeperMembers.UNKNOWN : cfg.members();
    this.security = security;
    config = security.config();
    this.volume = volume;
    files = volume.directories();
    ports = new ZooKeeperPorts(config, members.addresses(), cfg == null || cfg.namesAdminPort());
    this.host = host;
  }

  /**
   * Waits until a server may start.
   *
   * @param cfg null without a configuration of ZooKeeper
   * @return the configuration of the server; null if the process is to end, or if the members have
   *     changed
   * @throws ImportRequiredException if an operator must act; the message says how
   */
  public static @Nullable ServerConfig await(
      ServerConfig config, ZooKeeperVolume volume, ZooCfg.@Nullable Translated cfg, Host host)
      throws IOException, InterruptedException {
    Path target = config.dataDir();
    if (Files.exists(RealDisk.retiredFile(target))) {
      throw new ImportRequiredException(
          """
          %s was handed back to ZooKeeper. If ZooKeeper has not served since, finish the hand-back or see %s.
          To replace ZooKeeper again after it has served, move this directory away on every server.\
          """
              .formatted(target, RealDisk.retiredFile(target)));
    }
    ZooKeeperDirectories files = volume.directories();
    if (!files.hasData()
        && (cfg == null || !replacesADeadHost(config, cfg.members(), files, host))) {
      return config;
    }
    if (cfg != null && !files.hasData() && !cfg.options().areCopied()) {
      throw new ImportRequiredException(
          "This new host has no ZooKeeper that shows the options of the others. "
              + StartOptions.CONFIRM);
    }
    ServerConfig importing = config.with("ensemble.founding.needs.import", true);
    if (RealDisk.hasHistory(target) && !RealDisk.isBeingImported(target)) {
      if ((volume.hasLog() && !files.isFenced()) || files.hasWrittenSinceFence()) {
        throw twoHistories(volume, target);
      }
      files.markImported(); // in case a crash came before this note
      return importing;
    }
    boolean isRepeated = files.isFenced();
    files.requireWritable();
    if (config.founds() && !isRepeated) {
      NewEnsemble.requireEmpty(target);
    }
    try (Security security = new Security(config)) {
      Standby standby = new Standby(security, volume, cfg, host);
      try (standby.ports) {
        if (!standby.run()) {
          return null;
        }
      }
    }
    // ZooKeeper was the only ensemble until now, so there is no other one to listen for.
    return isRepeated ? importing : importing.with("ensemble.founding.delay", "0s");
  }

  /** Returns whether a server without any data finds its ensemble in the middle of a takeover. */
  private static boolean replacesADeadHost(
      ServerConfig config, ZooKeeperMembers members, ZooKeeperDirectories files, Host host)
      throws IOException, InterruptedException {
    if (!members.isEnsemble() || files.isFenced() || RealDisk.hasHistory(config.dataDir())) {
      return false;
    }
    try (ZooKeeperPorts ports = new ZooKeeperPorts(config, members.addresses(), false)) {
      if (ports.runningElsewhere() != null) {
        return true;
      }
    }
    // The other voters can take part as empty servers, but the founder must fetch the data.
    return config.founds() && Comparison.isUnderWay(config, host);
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

  /**
   * Fences a host without data. ZooKeeper would start empty there, and could vote for an outdated
   * server.
   *
   * @return a task that restores the fence after an operator has deleted ZooKeeper's files
   * @throws ImportRequiredException if the fence cannot be written
   */
  public static Runnable keepFenced(ZooKeeperVolume volume, Host host) throws IOException {
    fenceIfEmpty(volume.directories(), host);
    AtomicBoolean hasWarned = new AtomicBoolean();
    return () -> {
      try {
        fenceIfEmpty(volume.directories(), host);
      } catch (IOException e) {
        if (!hasWarned.getAndSet(true)) {
          host.warning(String.valueOf(e.getMessage()));
        }
      }
    };
  }

  private static void fenceIfEmpty(ZooKeeperDirectories files, Host host) throws IOException {
    try {
      if (!files.isFenced() && !files.hasData()) {
        Comparison.fence(files, host);
        files.markImported();
      }
    } catch (IOException e) {
      throw new ImportRequiredException(
          "Cannot write %s, which keeps ZooKeeper from starting empty. Make that directory writable: %s"
              .formatted(files.fenceFile(), e));
    }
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

  private boolean run() throws IOException, InterruptedException {
    while (awaitEndOfZooKeeper()) {
      readTheRest();
      requireDataDirectory();
      StandbyLinks.State state =
          data == null ? StandbyLinks.State.DAMAGED : StandbyLinks.State.READY;
      try (StandbyLinks peers = new StandbyLinks(security, state, host::stops);
          Comparison comparison = new Comparison(config, volume, members, data, peers, host)) {
        data = null;
        if (compare(comparison)) {
          return true;
        }
      }
      ports.close();
    }
    return false;
  }

  /** A reconfiguration of ZooKeeper changes which servers can have the newest writes. */
  private void checkMembers() throws IOException {
    isOutdated |= !members.equals(ZooKeeperMembers.UNKNOWN) && !members.equals(host.readMembers());
  }

  private boolean ends() {
    return isOutdated || host.stops();
  }

  // --- while ZooKeeper runs ----------------------------------------------------------------------

  /** Returns true with the client ports held, or false if this standby ends. */
  private boolean awaitEndOfZooKeeper() throws IOException, InterruptedException {
    long hereNanos = System.nanoTime();
    long nextUpdateNanos = hereNanos;
    try (Readiness all = new Readiness(config, cfg, volume.data())) {
      while (!ends()) {
        String running = ports.holdUnlessRunning();
        List<String> blocked = running == null ? ports.problems(null) : List.of();
        if (running == null && blocked.isEmpty()) {
          checkMembers();
          checkOptions(null);
          return !isOutdated;
        }
        if (running == null) {
          ports.close(); // ZooKeeper can still return
        } else {
          follow(ZooKeeperPorts.HERE.equals(running));
        }
        if (System.nanoTime() - nextUpdateNanos >= 0) {
          readiness =
              report(readiness, all.update(running == null ? blocked : problems, files.hasData()));
          nextUpdateNanos = System.nanoTime() + UPDATE_INTERVAL.toNanos();
        }
        if (ZooKeeperPorts.HERE.equals(running)) {
          hereNanos = System.nanoTime();
        }
        waitsFor =
            report(
                waitsFor,
                "waits, because "
                    + (running == null ? blocked.get(0) : "ZooKeeper runs " + running));
        // Another server logs each call, so calls become rarer if this machine stays down.
        long pauseNanos = Math.min(PAUSE_MAX.toNanos(), (System.nanoTime() - hereNanos) / 100);
        TimeUnit.NANOSECONDS.sleep(Math.max(PAUSE_MIN.toNanos(), pauseNanos));
      }
      return false;
    }
  }

  private void checkOptions(@Nullable RunningZooKeeper running) throws IOException {
    if (cfg != null) {
      if (running != null) {
        cfg.options().remember(running);
      }
      cfg.options().check(running, false);
    }
  }

  private void follow(boolean isHere) throws IOException, InterruptedException {
    try {
      if (data != null && !catchUp(data, false)) {
        data = null;
        nextCheckNanos = System.nanoTime();
      }
      if (System.nanoTime() - nextCheckNanos >= 0) {
        nextCheckNanos = System.nanoTime() + CHECK_INTERVAL.toNanos();
        checkMembers();
        RunningZooKeeper running = RunningZooKeeper.at(config.client());
        checkOptions(running);
        if (files.hasData()) {
          checkData();
        }
        if (!isWarm) {
          requireDataDirectory();
          host.warmUp();
          isWarm = true;
        }
        problems = ports.problems(running);
        certificateProblem().ifPresent(problems::add);
        if (isHere && running == null && cfg != null && !cfg.options().areCopied()) {
          problems.add(
              "it cannot see ZooKeeper's process. Run it with ZooKeeper's user and group. Or: "
                  + StartOptions.CONFIRM);
        }
      }
    } catch (ImportException | FileSystemException | ConfigException e) {
      // ZooKeeper also deletes old files, and an operator may be editing zoo.cfg.
      problems = List.of(String.valueOf(e.getMessage()));
    }
  }

  private void checkData() throws IOException {
    if (!hasRehearsed) {
      rehearse();
      hasRehearsed = true;
    }
    data = data == null ? volume.read() : data;
    if (data.lastZxid() != checkedZxid) {
      StateImport.requireSupported(data);
      checkedZxid = data.lastZxid();
    }
  }

  /**
   * Reports a peer certificate that lacks this server's host name. ZooKeeper may accept such a
   * certificate, so the operator would otherwise notice it only during the takeover.
   */
  private Optional<String> certificateProblem() {
    if (config.tls().peerMode() != Need.REQUIRED) {
      return Optional.empty();
    }
    String own = config.self().address().host();
    return Optional.of(HostNames.of(security.peerCertificate()))
        // With 0.0.0.0 in its line, a server does not know the name that the others use.
        .filter(names -> members.lists(own) && !names.include(own))
        .map(names -> "it needs a certificate for %s, found one for %s".formatted(own, names));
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
    Comparison.checkMemory(result.state(), config, text -> host.warning("rehearsal: " + text));
  }

  /** Fails while ZooKeeper can still return, if the server could not write its directory. */
  private void requireDataDirectory() {
    RealDisk.open(config.dataDir()).close();
  }

  /** Prints a state unless it equals the last one, and returns it. */
  private String report(String last, String state) {
    if (!state.equals(last)) {
      host.info("standby " + config.serverId() + " " + state);
    }
    return state;
  }

  // --- after its end -----------------------------------------------------------------------------

  private void readTheRest() throws IOException {
    if (files.isImported() || !files.hasData()) {
      data = null; // imported data lacks the writes to Quorate, so it must not count as a copy
      return;
    }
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

  /** Returns true if the server can start, or false if ZooKeeper is back or the standby ends. */
  private boolean compare(Comparison comparison) throws IOException, InterruptedException {
    long nextCallNanos = System.nanoTime() + PAUSE_MAX.toNanos();
    String running = null;
    while (!ends()) {
      String missing = comparison.advance();
      if (missing == null) {
        return true;
      }
      if (System.nanoTime() - nextCallNanos >= 0) {
        checkMembers();
        running = ports.runningElsewhere();
        nextCallNanos = System.nanoTime() + PAUSE_MAX.toNanos();
      }
      if (running != null && !files.isFenced()) {
        return false;
      }
      waitsFor =
          report(
              waitsFor, running == null ? missing : "waits. Stop the ZooKeeper server " + running);
    }
    return false;
  }
}
