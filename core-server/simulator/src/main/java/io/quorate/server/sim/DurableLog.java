package io.quorate.server.sim;

import io.quorate.server.replication.EpochBoundary;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.LogIdentifiers;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The log positions that a server's disk is known to hold (D_i). They come from observing the calls
 * to the storage, not from querying it. Purged positions are remembered until the history is
 * replaced.
 */
final class DurableLog {
  private LogIdentifiers durable = new LogIdentifiers(0, 0);
  private final List<LogEntry> written = new ArrayList<>();

  /** Entries were handed to the disk. */
  void wrote(List<LogEntry> entries) {
    written.addAll(entries);
  }

  /** All written entries are now durable. */
  void synced() {
    for (LogEntry entry : written) {
      durable.append(entry.zxid(), entry.chainHash());
    }
    written.clear();
  }

  /** After a power failure, adopts the log that recovery found. */
  void recovered(LogIdentifiers found) {
    written.clear();
    durable = found.copy();
  }

  void truncated(long afterZxid) {
    synced();
    durable.truncateAfter(afterZxid);
  }

  /** Adopts a history that was installed from a leader. */
  void replaced(LogIdentifiers installed) {
    recovered(installed);
  }

  void wiped() {
    recovered(new LogIdentifiers(0, 0));
  }

  long lastZxid() {
    return durable.lastZxid();
  }

  long lastHash() {
    return durable.lastHash();
  }

  long baseZxid() {
    return durable.baseZxid();
  }

  /** Returns the last position at or below {@code zxid}, or null if the history begins later. */
  @Nullable EpochBoundary floor(long zxid) {
    return zxid < durable.baseZxid() ? null : durable.floor(zxid);
  }

  LogIdentifiers identifiers() {
    return durable;
  }
}
