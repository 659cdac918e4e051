package io.quorate.server.backup;

import io.quorate.data.internal.Zxid;
import io.quorate.server.base.Progress;
import io.quorate.server.codec.CommandCodec;
import io.quorate.server.codec.SnapshotLoader;
import io.quorate.server.replication.EntryKind;
import io.quorate.server.replication.EpochBoundary;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.Membership;
import io.quorate.server.replication.SnapshotMeta;
import io.quorate.server.statemachine.Command;
import io.quorate.server.statemachine.StateCheck;
import io.quorate.server.statemachine.StateMachine;
import io.quorate.server.statemachine.UnreadableStateException;
import io.quorate.server.storage.file.HistoryReader;
import io.quorate.server.storage.file.OtherFormatException;
import io.quorate.server.storage.file.SnapshotReader;
import io.quorate.server.storage.file.SnapshotWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * A state outside a server: a backup or a snapshot in memory, to which logs can be applied. Not
 * thread-safe.
 */
public final class SavedState {
  private final StateMachine state;

  /** The newest entry that is applied completely. */
  private EpochBoundary last;

  /** The members after that entry. */
  private Membership membership;

  /** Creates the state before the first entry of an ensemble. */
  SavedState() {
    this(new StateMachine(), new EpochBoundary(Zxid.NONE, 0), new Membership(Zxid.NONE, List.of()));
  }

  private SavedState(StateMachine state, EpochBoundary last, Membership membership) {
    this.state = state;
    this.last = last;
    this.membership = membership;
  }

  /**
   * Loads a backup, and verifies its checksums, its digest and all that a server will decode later.
   *
   * @param name of the source, for messages
   * @throws BackupException if the backup is damaged or incomplete, or has another format
   */
  public static SavedState read(InputStream in, String name) throws IOException {
    return read(in, name, StateCheck::verify);
  }

  /**
   * Like {@link #read(InputStream, String)}, for a backup that may need a conversion.
   *
   * @param lastStep gets the state as it was stored, and must apply the {@link StateCheck}
   */
  public static SavedState read(InputStream in, String name, Consumer<StateMachine> lastStep)
      throws IOException {
    try {
      SnapshotReader reader = new SnapshotReader(in);
      int version = reader.meta().stateMachineVersion();
      if (version > StateMachine.VERSION) {
        throw new BackupException(
            "%s has version %d of the state machine, but this build knows only versions up to %d. Use a newer build to read it."
                .formatted(name, version, StateMachine.VERSION));
      }
      SnapshotLoader loader = new SnapshotLoader();
      for (ByteBuffer block = reader.next(); block != null; block = reader.next()) {
        loader.accept(block);
      }
      SnapshotMeta meta = reader.meta();
      StateMachine state = loader.finishUnchecked();
      lastStep.accept(state);
      return new SavedState(
          state, new EpochBoundary(meta.zxid(), meta.chainHash()), meta.membership());
    } catch (IllegalArgumentException e) {
      throw unreadable(name, e);
    }
  }

  /**
   * Copies a backup and verifies its checksums, with little memory. The copy is complete only if
   * the backup is intact.
   *
   * @param name of the source, for messages
   * @throws BackupException if the backup is damaged or incomplete
   */
  public static SnapshotMeta copy(InputStream in, String name, OutputStream out, Progress progress)
      throws IOException {
    try {
      SnapshotReader reader = new SnapshotReader(in);
      progress.begin("Receiving " + name);
      SnapshotWriter writer = new SnapshotWriter(out, reader.meta());
      for (ByteBuffer block = reader.next(); block != null; block = reader.next()) {
        writer.write(block);
      }
      writer.finish();
      return reader.meta();
    } catch (IllegalArgumentException e) {
      throw unreadable(name, e);
    }
  }

  private static BackupException unreadable(String name, IllegalArgumentException cause) {
    if (cause instanceof OtherFormatException) {
      return new BackupException(
          "Another version of Quorate wrote %s: %s. Use that version to read it."
              .formatted(name, cause.getMessage()),
          cause);
    }
    if (cause instanceof UnreadableStateException) {
      return new BackupException(
          "%s is intact, but %s. Use the build that wrote it.".formatted(name, cause.getMessage()),
          cause);
    }
    return new BackupException(name + " is not an intact backup: " + cause.getMessage(), cause);
  }

  public StateMachine state() {
    return state;
  }

  Membership membership() {
    return membership;
  }

  /**
   * Applies entries until it reaches the target, or no log has the next one. Each entry must
   * continue the hash of the previous one, so entries of another history are never applied.
   *
   * @param logs in the order of preference. A later log only fills the gaps of the earlier ones
   * @return whether the target was reached
   */
  boolean replay(List<HistoryReader> logs, Moment target, Progress progress) throws IOException {
    progress.begin("Applying the log");
    while (state.appliedZxid() != target.zxid()) {
      List<HistoryReader> logsWithGap = new ArrayList<>();
      List<LogEntry> entries = List.of();
      for (Iterator<HistoryReader> rest = logs.iterator(); entries.isEmpty() && rest.hasNext(); ) {
        HistoryReader log = rest.next();
        entries = log.after(last);
        if (entries.isEmpty() && log.continuesAfter(last.lastZxid())) {
          logsWithGap.add(log);
        }
      }
      if (entries.isEmpty()) {
        return false;
      }
      for (LogEntry entry : entries) {
        if (!apply(entry, target)) {
          return true;
        }
        if (state.appliedZxid() == target.zxid()) {
          return true; // the next entry may be one that cannot even be decoded
        }
        if (hasNextEntry(logsWithGap)) {
          break; // the gap is filled, and the rest of this log may never have been committed
        }
      }
    }
    return true;
  }

  private boolean hasNextEntry(List<HistoryReader> logs) throws IOException {
    for (HistoryReader log : logs) {
      if (!log.after(last).isEmpty()) {
        return true;
      }
    }
    return false;
  }

  /** Applies an entry up to the target. Returns false if the target excludes any of it. */
  private boolean apply(LogEntry entry, Moment target) {
    if (entry.kind() == EntryKind.COMMANDS) {
      List<Command> commands = decode(entry);
      long zxid = entry.zxid() - commands.size();
      for (Command command : commands) {
        if (!target.includes(++zxid, entry.timeMillis())) {
          return false;
        }
        if (!state.supports(command)) {
          throw needsNewerRelease(entry);
        }
        apply(zxid, entry.timeMillis(), command);
      }
    } else if (target.includes(entry.zxid(), entry.timeMillis())) {
      state.advance(entry.zxid(), entry.timeMillis());
      membership = Objects.requireNonNullElse(entry.membership(), membership);
    } else {
      return false;
    }
    last = new EpochBoundary(entry.zxid(), entry.chainHash());
    return true;
  }

  private void apply(long zxid, long timeMillis, Command command) {
    long before = state.appliedZxid();
    try {
      state.apply(zxid, timeMillis, command);
    } catch (RuntimeException e) {
      throw new BackupException(
          "The log entry %s cannot be applied: %s. To stop before it, add --at %s."
              .formatted(Zxid.format(zxid), e, Zxid.format(before)),
          e);
    }
  }

  private List<Command> decode(LogEntry entry) {
    try {
      return CommandCodec.decode(entry.payload());
    } catch (IllegalArgumentException e) {
      throw needsNewerRelease(entry); // its checksum is right
    }
  }

  private BackupException needsNewerRelease(LogEntry entry) {
    return new BackupException(
        ("This release of Quorate cannot apply entry %s. Use the release that the servers ran, or"
                + " add --at %s to stop before it, which loses all later writes. %s")
            .formatted(
                Zxid.format(entry.zxid()),
                Zxid.format(state.appliedZxid()),
                UnreadableStateException.WAY_OUT));
  }

  /** Whether one of the logs had entries after this state. */
  boolean isContinuedIn(List<HistoryReader> logs) throws IOException {
    for (HistoryReader log : logs) {
      if (log.continuesAfter(state.appliedZxid())) {
        return true;
      }
    }
    return false;
  }

  /** Returns the zxid and the time of the newest applied entry. */
  public String position() {
    return "%s (%s)"
        .formatted(Zxid.format(state.appliedZxid()), Instant.ofEpochMilli(state.logTimeMillis()));
  }

  /** Describes the state in one line. */
  @Override
  public String toString() {
    return "state at %s, digest %016x, %d znodes, %d sessions"
        .formatted(position(), state.digest(), state.znodeCount(), state.sessions().count());
  }
}
