package io.quorate.server.storage.file;

import io.quorate.data.internal.Zxid;
import io.quorate.server.replication.HardState;
import io.quorate.server.replication.LogIdentifiers;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The result of {@link StoreChecker}. */
public record CheckReport(Summary summary, List<Finding> findings) {
  public CheckReport {
    findings = List.copyOf(findings);
  }

  /** What a finding means for the server. */
  public enum Consequence {
    CLEANED("the next start cleans it up; nothing is lost"),
    REPAIRED("the next start repairs it from its second copy; nothing is lost"),
    IGNORED("ignored"),
    SNAPSHOT_LOST("this snapshot does not count; an older one and the log take its place"),
    HOLE("the server gets this entry back from the others, unless a snapshot covers it"),
    UNFINISHED("the server refuses to start; run the import again"),
    /** The checksums are right, but this version cannot read the contents. */
    OTHER_VERSION("the server refuses to start and changes nothing"),
    WIPED("the server counts as wiped: it does not vote until the ensemble has taken it in again"),
    REFUSED(
        "entries are lost: the next start moves the log aside and gets the data from the other"
            + " servers; a server without others refuses to start");

    private final String sentence;

    Consequence(String sentence) {
      this.sentence = sentence;
    }

    public String sentence() {
      return sentence;
    }
  }

  /**
   * A damaged, missing or unfinished file.
   *
   * @param offset of the damaged record; 0 if the finding is about the whole file
   * @param zxid of the damaged entry; 0 if it is not an entry, or not known
   * @param what the expected and the found value
   */
  public record Finding(String file, long offset, long zxid, String what, Consequence consequence) {
    /** A finding about a whole file. */
    Finding(String file, String what, Consequence consequence) {
      this(file, 0, Zxid.NONE, what, consequence);
    }

    String where() {
      return offset == 0 ? file : file + " at offset " + offset;
    }

    /** The finding without its consequence. */
    String damage() {
      return where() + ": " + (zxid == Zxid.NONE ? "" : "entry " + Zxid.format(zxid) + ": ") + what;
    }

    @Override
    public String toString() {
      return damage() + "; " + consequence.sentence();
    }
  }

  /** A snapshot file; {@code digest} is 0 unless it is intact. */
  public record Snapshot(long zxid, long digest, boolean intact, long bytes) {}

  /**
   * The readable content of a data directory. Ids are 0 if they are not known.
   *
   * @param log all entries, including damaged ones
   * @param holes number of the damaged ones
   */
  public record Summary(
      long clusterId,
      int nodeId,
      long historyId,
      @Nullable HardState hardState,
      LogIdentifiers log,
      int segments,
      long holes,
      List<Snapshot> snapshots) {
    public Summary {
      snapshots = List.copyOf(snapshots);
    }

    /** The summary as text. */
    public List<String> lines() {
      List<String> lines = new ArrayList<>();
      lines.add(line("cluster %x, node %d, history %d", clusterId, nodeId, historyId));
      lines.add(
          hardState == null
              ? "hard state: none"
              : line(
                  "hard state: epoch %d, voted for %d, incarnation %x, membership %s",
                  hardState.epoch(),
                  hardState.votedFor(),
                  hardState.incarnation(),
                  hardState.membership() == null
                      ? "none"
                      : Zxid.format(hardState.membership().zxid())));
      lines.add(
          line(
              "log: after %s, %d entries %s to %s in %d segments, %d holes",
              Zxid.format(log.baseZxid()),
              log.size(),
              Zxid.format(log.isEmpty() ? Zxid.NONE : log.zxidAt(0)),
              Zxid.format(log.isEmpty() ? Zxid.NONE : log.lastZxid()),
              segments,
              holes));
      for (Snapshot snapshot : snapshots) {
        lines.add(
            line(
                "snapshot: %s, digest %016x, %d bytes%s",
                Zxid.format(snapshot.zxid()),
                snapshot.digest(),
                snapshot.bytes(),
                snapshot.intact() ? "" : ", DAMAGED"));
      }
      return lines;
    }

    private static String line(String format, Object... args) {
      return String.format(Locale.ROOT, format, args);
    }
  }

  /** Returns the explanation if another version of Quorate wrote the directory. */
  public Optional<String> otherVersion() {
    return findings.stream()
        .filter(each -> each.consequence() == Consequence.OTHER_VERSION)
        .map(Finding::what)
        .findFirst();
  }

  /** Whether all data is intact. */
  public boolean sound() {
    return findings.stream()
        .map(Finding::consequence)
        .allMatch(each -> each == Consequence.CLEANED || each == Consequence.IGNORED);
  }
}
