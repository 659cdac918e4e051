package io.quorate.server.backup;

import io.quorate.data.internal.Zxid;
import io.quorate.server.base.Progress;
import io.quorate.server.replication.EnsembleMember;
import io.quorate.server.replication.HardState;
import io.quorate.server.replication.Membership;
import io.quorate.server.storage.file.CheckReport;
import io.quorate.server.storage.file.HistoryReader;
import io.quorate.server.storage.file.RealDisk;
import io.quorate.server.storage.file.StoreChecker;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The newest state that the data directories of stopped servers of one ensemble contain. */
public final class Survivors {
  private record Server(
      Path directory, CheckReport report, HardState hardState, HistoryReader history) {
    int id() {
      return report.summary().nodeId();
    }

    long lastZxid() {
      return report.summary().log().lastZxid();
    }
  }

  /** The server with the newest log comes first. It would also win an election. */
  private final List<Server> servers;

  private final SavedState saved;

  /** Whether the files have later entries than the state. */
  private final boolean endsAtGap;

  /** Whether later entries were left out on purpose. */
  private final boolean endsAtTarget;

  /**
   * Loads the newest snapshot up to a moment, and applies the entries after it. A server does not
   * know which of its last entries were acknowledged, so all of them count.
   *
   * @param directories at least one
   * @param target later snapshots and entries are ignored
   * @throws BackupException if a directory is in use, has no data, or belongs to another ensemble
   */
  public Survivors(List<Path> directories, Moment target, Progress progress) throws IOException {
    this(directories.stream().map(Survivors::requireStopped), target, progress);
  }

  private Survivors(Stream<Path> directories, Moment target, Progress progress) throws IOException {
    servers =
        directories
            .map(directory -> inspect(directory, progress))
            .sorted(Comparator.comparingLong(Server::lastZxid).reversed())
            .toList();
    requireOneEnsemble(servers);
    saved = newestSnapshot(servers, target, progress);
    List<HistoryReader> logs = servers.stream().map(Server::history).toList();
    endsAtTarget = saved.replay(logs, target, progress);
    if (saved.state().appliedZxid() == Zxid.NONE) {
      throw new BackupException(
          "Expected an intact snapshot or the beginning of the log in %s, found neither."
              .formatted(servers.stream().map(Server::directory).toList()));
    }
    endsAtGap = !endsAtTarget && saved.isContinuedIn(logs);
  }

  /**
   * Reads the whole history of one server. The result is reliable only if the caller has locked the
   * directory.
   *
   * @throws BackupException if the directory has no data
   */
  public static ServerHistory historyIn(Path directory, Progress progress) throws IOException {
    Survivors alone = new Survivors(Stream.of(directory), Moment.END, progress);
    Server server = alone.servers.get(0);
    Membership logged = alone.saved.membership();
    Membership committed = server.hardState().membership();
    return new ServerHistory(
        server.id(),
        alone.saved.state(),
        server.hardState(),
        committed != null && committed.zxid() > logged.zxid() ? committed : logged,
        !alone.isIncomplete() && alone.saved.state().appliedZxid() >= server.lastZxid());
  }

  private static Path requireStopped(Path directory) {
    if (RealDisk.isInUse(directory)) {
      throw new BackupException(directory + " is in use by a running server. Stop it first.");
    }
    return directory;
  }

  private static Server inspect(Path directory, Progress progress) {
    progress.begin("Verifying the files in " + directory);
    CheckReport report = StoreChecker.check(directory);
    if (report.otherVersion().isPresent()) {
      throw new BackupException(directory + ": " + report.otherVersion().get() + ".");
    }
    HardState hardState = report.summary().hardState();
    if (hardState == null || hardState.clusterId() == 0) {
      throw new BackupException(
          "%s has no data of an ensemble. For details, run: quorate check %s"
              .formatted(directory, directory));
    }
    return new Server(
        directory, report, hardState, HistoryReader.of(directory, report.summary().historyId()));
  }

  private static void requireOneEnsemble(List<Server> servers) {
    Server first = servers.get(0);
    for (Server other : servers) {
      if (other.hardState().clusterId() != first.hardState().clusterId()) {
        throw new BackupException(
            "Expected servers of one ensemble, found cluster %x in %s and cluster %x in %s."
                .formatted(
                    first.hardState().clusterId(),
                    first.directory(),
                    other.hardState().clusterId(),
                    other.directory()));
      }
    }
  }

  private static SavedState newestSnapshot(List<Server> servers, Moment target, Progress progress)
      throws IOException {
    TreeMap<Long, Path> files = new TreeMap<>();
    for (Server server : servers) {
      for (CheckReport.Snapshot snapshot : server.report().summary().snapshots()) {
        if (snapshot.intact()) {
          files.put(snapshot.zxid(), server.history().snapshot(snapshot.zxid()));
        }
      }
    }
    for (Path file : files.headMap(target.zxid(), true).descendingMap().values()) {
      progress.begin("Reading " + file);
      try (InputStream in = Files.newInputStream(file)) {
        SavedState saved = SavedState.read(in, file.toString());
        if (target.includes(saved.state().appliedZxid(), saved.state().logTimeMillis())) {
          return saved;
        }
      }
    }
    return new SavedState();
  }

  public SavedState saved() {
    return saved;
  }

  /** Returns the highest epoch that one of the servers has heard of. */
  public long epoch() {
    return servers.stream().mapToLong(server -> server.hardState().epoch()).max().orElseThrow();
  }

  /** Whether the state lacks entries that the directories once had. */
  private boolean isIncomplete() {
    return endsAtGap
        || servers.stream()
            .flatMap(server -> server.report().findings().stream())
            .anyMatch(finding -> finding.consequence() == CheckReport.Consequence.REFUSED);
  }

  /** Returns a line for each server. */
  public List<String> describe() {
    return servers.stream()
        .map(
            server ->
                "server %d in %s: log up to %s"
                    .formatted(server.id(), server.directory(), Zxid.format(server.lastZxid())))
        .toList();
  }

  /** Returns what the state may lack, in one or two sentences for each cause. */
  public List<String> possibleLosses() {
    List<String> losses = new ArrayList<>();
    losses.add(
        "Writes after "
            + saved.position()
            + "."
            + (endsAtTarget
                ? " --at leaves them out, even if they were acknowledged."
                : whoMayHaveMore()));
    long lastEpoch = Zxid.epoch(saved.state().appliedZxid());
    if (epoch() > lastEpoch) {
      losses.add(
          "All writes of later leaders. The state ends in epoch %d, but epoch %d had begun."
              .formatted(lastEpoch, epoch()));
    }
    if (endsAtGap) {
      losses.add("Later entries in these files, which follow a damaged or missing entry.");
    }
    for (Server server : servers) {
      if (!server.report().sound()) {
        losses.add(
            "Data in damaged files of server %d. For details, run: quorate check %s"
                .formatted(server.id(), server.directory()));
      }
    }
    return losses;
  }

  private String whoMayHaveMore() {
    Membership membership =
        servers.stream()
            .map(server -> server.hardState().membership())
            .filter(Objects::nonNull)
            .max(Comparator.comparingLong(Membership::zxid))
            .orElse(null);
    if (membership == null) {
      return "";
    }
    List<Integer> absent =
        membership.members().stream()
            .filter(EnsembleMember::voter)
            .map(EnsembleMember::id)
            .filter(
                id ->
                    servers.stream()
                        .noneMatch(
                            server ->
                                server.id() == id
                                    && membership.counts(id, server.hardState().incarnations())))
            .toList();
    return membership.voterCount() - absent.size() >= membership.majority()
        ? " These servers are a majority of the last known voters, so try to start them first."
        : " The absent servers %s may have acknowledged them.".formatted(absent);
  }
}
