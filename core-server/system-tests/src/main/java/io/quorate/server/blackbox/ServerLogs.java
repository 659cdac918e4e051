package io.quorate.server.blackbox;

import io.quorate.data.internal.Zxid;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.Recovered;
import io.quorate.server.storage.file.CheckReport;
import io.quorate.server.storage.file.FileStorage;
import io.quorate.server.storage.file.RealDisk;
import io.quorate.server.storage.file.StorageOptions;
import io.quorate.server.storage.file.StoreChecker;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Reads the logs of stopped servers. */
final class ServerLogs {
  private static final int READ_BYTES = 1 << 20;

  private ServerLogs() {}

  /**
   * Returns the log that all servers share. Adds to {@code problems} if the logs differ or are
   * incomplete, or if {@code quorate check} finds damage.
   */
  static List<LogEntry> common(List<Path> directories, List<String> problems) {
    List<LogEntry> common = new ArrayList<>();
    for (int i = 0; i < directories.size(); i++) {
      CheckReport report = StoreChecker.check(directories.get(i));
      if (!report.sound()) {
        problems.add("S6 data of server " + (i + 1) + ": " + report.findings());
      }
      List<LogEntry> log = read(directories.get(i), i + 1);
      for (int at = 0; at < Math.min(log.size(), common.size()); at++) {
        if (log.get(at).chainHash() != common.get(at).chainHash()) {
          problems.add(
              String.format(
                  Locale.ROOT,
                  "Z2 server %d has %s where others have %s",
                  i + 1,
                  log.get(at),
                  common.get(at)));
          break;
        }
      }
      if (i > 0 && log.size() != common.size()) {
        problems.add(
            "Z5 server " + (i + 1) + " has " + log.size() + " entries, not " + common.size());
      }
      common = log.size() > common.size() ? log : common;
    }
    return common;
  }

  private static List<LogEntry> read(Path directory, int id) {
    List<LogEntry> log = new ArrayList<>();
    try (RealDisk disk = RealDisk.open(directory)) {
      FileStorage storage = new FileStorage(disk, id, StorageOptions.DEFAULT, text -> {});
      Recovered recovered = storage.recover();
      if (recovered.log().baseZxid() != Zxid.NONE) {
        throw new AssertionError("the log of server " + id + " does not begin at its beginning");
      }
      long after = Zxid.NONE;
      for (List<LogEntry> some = storage.read(after, READ_BYTES); !some.isEmpty(); ) {
        log.addAll(some);
        after = log.get(log.size() - 1).zxid();
        some = storage.read(after, READ_BYTES);
      }
      storage.close();
    }
    return log;
  }
}
