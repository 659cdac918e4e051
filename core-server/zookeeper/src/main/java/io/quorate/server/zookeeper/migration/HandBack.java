package io.quorate.server.zookeeper.migration;

import io.quorate.data.internal.Zxid;
import io.quorate.server.backup.ServerHistory;
import io.quorate.server.backup.Survivors;
import io.quorate.server.base.Progress;
import io.quorate.server.config.PeerAddress;
import io.quorate.server.replication.EnsembleMember;
import io.quorate.server.statemachine.StateView;
import io.quorate.server.storage.file.RealDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/**
 * Turns a stopped server into a ZooKeeper server with the same history and the same vote.
 * ZooKeeper's election then finds the newest history of a majority. See ADR 0051.
 */
public final class HandBack {
  private static final String WITHOUT_THIS_SERVER =
      " Let this server catch up with the others first. Or hand back the others, wait until"
          + " ZooKeeper serves there, and only then start ZooKeeper here without version-2.";

  private final Path source;
  private final Target target;
  private final ZooKeeperDirectories files;
  private final Consumer<String> remarks;
  private final Progress progress;

  /**
   * The configuration with which ZooKeeper will start.
   *
   * @param log its {@code dataLogDir}, or the same as {@code data}
   * @param needsMajority whether each of its quorums is a majority of the voters
   */
  public record Target(
      Path data,
      Path log,
      int serverId,
      List<PeerAddress> servers,
      boolean needsMajority,
      boolean allowsTimesToLive) {
    public Target {
      servers = List.copyOf(servers);
    }
  }

  /**
   * Prepares the work, and reads nothing yet.
   *
   * @param source the data directory of the Quorate server
   * @param remarks receives lines for the operator
   */
  public HandBack(Path source, Target target, Consumer<String> remarks, Progress progress) {
    this.source = source;
    this.target = target;
    this.remarks = remarks;
    this.progress = progress;
    files = new ZooKeeperDirectories(target.data(), target.log());
  }

  /**
   * Reports what {@link #run} would do, and changes nothing. The server may be running.
   *
   * @throws HandBackException if {@link #run} would refuse
   */
  public void rehearse() throws IOException {
    requireHistory();
    if (isDone()) {
      return;
    }
    boolean isRunning = RealDisk.isInUse(source);
    ServerHistory history = Survivors.historyIn(source, progress);
    // The writes of a running server can look like damage.
    requireSameVote(history, history.isComplete() || isRunning);
    try (StateView view = history.state().view()) {
      var unused = examine(view);
    }
    remarks.accept("Nothing was changed.");
  }

  /**
   * Retires the data directory, and writes ZooKeeper's files. An interrupted run can be repeated,
   * and a run after a complete one changes nothing.
   *
   * @throws HandBackException if ZooKeeper could lose data
   */
  public void run() throws IOException {
    requireHistory();
    RealDisk lock = RealDisk.open(source);
    try (lock) {
      if (isDone()) {
        return;
      }
      ServerHistory history = Survivors.historyIn(source, progress);
      requireSameVote(history, history.isComplete());
      try (StateView view = history.state().view()) {
        StateExport export = examine(view);
        // ZooKeeper does not discard a history that ends with the counter 0, even if it lost.
        long zxid = view.zxid() + 1;
        progress.begin("Writing " + target.data());
        files.stopBoth(RealDisk.retiredFile(source), zxid);
        files.replace(export, zxid, history.hardState().epoch());
        remarks.accept(
            "ZooKeeper can now start on this host, at zxid %s. %s is retired."
                .formatted(Zxid.format(zxid), source));
      }
    }
  }

  private void requireHistory() {
    if (!RealDisk.hasHistory(source)) {
      throw new HandBackException(
          "Expected the data of a Quorate server in %s, found none. Check --data-dir.%s"
              .formatted(source, WITHOUT_THIS_SERVER));
    }
  }

  /** Without the fence, ZooKeeper may have written to its files, so they must not be replaced. */
  private boolean isDone() throws IOException {
    if (files.isFenced()) {
      return false;
    }
    Path retired = RealDisk.retiredFile(source);
    boolean isRetired = Files.exists(retired);
    if (isRetired != files.hasData()) {
      throw new HandBackException(
          isRetired
              ? "%s was already handed back, but not to %s, and may be outdated. See %s."
                  .formatted(source, target.data(), retired)
              : ("ZooKeeper can start with its data in %s, which may be newer than %s. If you are"
                      + " sure that it is outdated, stop ZooKeeper and move version-2 away.")
                  .formatted(target.data(), source));
    }
    if (isRetired) {
      remarks.accept(source + " was already handed back. Nothing was changed.");
    }
    return isRetired;
  }

  /** Each quorum of ZooKeeper must contain a server that has all acknowledged writes. */
  private void requireSameVote(ServerHistory history, boolean isComplete) {
    int id = history.serverId();
    if (!isComplete) {
      throw new HandBackException(
          "The log in %s is damaged. For details, run quorate check.%s"
              .formatted(source, WITHOUT_THIS_SERVER));
    }
    if (history.membership().member(id) == null || history.hasLostItsVote()) {
      throw new HandBackException(
          "Server %d has not joined its ensemble with %s, so it may lack acknowledged writes.%s"
              .formatted(id, source, WITHOUT_THIS_SERVER));
    }
    List<Integer> voters =
        history.membership().members().stream()
            .filter(EnsembleMember::voter)
            .map(EnsembleMember::id)
            .toList();
    List<Integer> configured =
        target.servers().stream()
            .filter(it -> !it.observer())
            .map(PeerAddress::id)
            .sorted()
            .toList();
    // A standalone ZooKeeper has no id.
    boolean isAlone = voters.equals(List.of(id)) && target.servers().size() == 1;
    if (!isAlone && (id != target.serverId() || !voters.equals(configured))) {
      throw new HandBackException(
          ("Expected a zoo.cfg for server %d with the voters %s, found server %d and the voters %s."
                  + " Other voters could elect an outdated leader. Correct zoo.cfg or myid.")
              .formatted(id, voters, target.serverId(), configured));
    }
    if (!target.needsMajority()) {
      throw new HandBackException(
          "With group.N or oraclePath, ZooKeeper could elect an outdated leader. Remove them from"
              + " zoo.cfg until all servers of ZooKeeper have served.");
    }
  }

  private StateExport examine(StateView view) {
    progress.begin("Examining the znodes");
    StateExport export = new StateExport(view);
    export.remarks().forEach(remarks);
    remarks.accept("ZooKeeper ignores Quorate's users and roles, and all settings quorate.*");
    if (export.hasTimesToLive() && !target.allowsTimesToLive()) {
      throw new HandBackException(
          "ZooKeeper would delete the znodes with a time to live when it starts. Add"
              + " extendedTypesEnabled=true to zoo.cfg on every server.");
    }
    return export;
  }
}
