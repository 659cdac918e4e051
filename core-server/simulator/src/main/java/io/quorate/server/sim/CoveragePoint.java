package io.quorate.server.sim;

/**
 * Rare situations that a batch of runs must reach. A simulator that never reaches them proves
 * nothing about them.
 */
enum CoveragePoint {
  /** A leader declared an entry committed. */
  COMMIT,
  /** A second leader was established after the first. */
  LEADER_CHANGE,
  /** A leader that was shut down saw its successor serve. */
  HANDOVER,
  /** A session ended because its client was silent. */
  EXPIRY,
  /** A write came after the end of its session, and was refused. */
  WRITE_AFTER_END,
  /** A silent session still existed when everything was healed. */
  SILENT_AT_END,
  /** A session was attached to another server. */
  SESSION_MOVED,
  /** A client re-sent a write that had been applied and got the first answer. */
  ANSWER_REPEATED,
  /** A client signalled LOST. */
  LOST,
  /** A write's outcome stayed unknown because its session died. */
  OUTCOME_UNKNOWN,
  /** An observer followed a leader and served. */
  OBSERVER_SERVES,
  /** An observer was sent a snapshot. */
  OBSERVER_SNAP,
  /** A follower already had the leader's history. */
  SYNC_NOTHING,
  /** A follower received the entries that it lacked. */
  SYNC_DIFF,
  /** A follower was told to truncate its log. */
  SYNC_TRUNC,
  /** A follower was told to truncate its log, and received the entries that it lacked. */
  SYNC_TRUNC_DIFF,
  /** A follower was sent a snapshot. */
  SYNC_SNAP,
  /** A server cut entries from its durable log. */
  TRUNCATION,
  /** A server replaced its history by a snapshot of the leader. */
  SNAPSHOT_INSTALLED,
  /** A server's state was corrupted on purpose. */
  ALTERED,
  /** A server found that its state differs, and was rebuilt. */
  REBUILT,
  /** For a while, no majority of the servers had the same state. */
  ALARM,
  /** The ensemble switched to a newer version of the state machine. */
  VERSION_RAISED,
  /** A server returned to the previous build before the upgrade was finalized. */
  ROLLED_BACK,
  /** A server refused an operation because the upgrade was not finalized. */
  NEW_OPERATION_REFUSED,
  /** A person restarted a server whose state differed after its rebuild. */
  OPERATOR_RESTARTS,
  /** A server wrote a snapshot of its own. */
  SNAPSHOT_TAKEN,
  /** A server started from a snapshot and a log after it. */
  RESTART_FROM_SNAPSHOT,
  /** A process died in the middle of a disk operation. */
  DEATH_AT_DISK_OPERATION,
  /** A process died between two effects of one step. */
  DEATH_BETWEEN_EFFECTS,
  /** A power failure discarded unsynced data. */
  UNSYNCED_LOST,
  /** A process died while it had disk work pending. */
  DEATH_WITH_DISK_WORK_PENDING,
  /** All processes were dead at once. */
  ALL_DEAD,
  /** A server lost its disk. */
  WIPE,
  /** A wiped server counted again, under a new incarnation. */
  READMITTED,
  /** A new server became a member. */
  ADDED,
  /** A learner or an observer became a voter. */
  PROMOTED,
  /** A follower lost its vote. */
  DEMOTED,
  /** A leader committed the loss of its own vote. */
  LEADER_DEMOTED,
  /** A server stopped because it was removed. */
  STOPPED_AS_REMOVED,
  /** A member had missed so many changes that it needed a new configuration file. */
  CONFIGURATION_UPDATED,
  /** Bytes on a disk were corrupted. */
  ROT,
  /** A sector of a disk became zeros. */
  ZEROED_SECTOR,
  /** A disk acknowledged a write but never performed it. */
  LOST_WRITE,
  /** A sector was written at the wrong offset. */
  MISDIRECTED_WRITE,
  /** A file was gone. */
  MISSING_FILE,
  /** A server's disk was reverted to an old image. */
  OLD_IMAGE,
  OLD_COPY,
  /** A disk failed once to read, write or sync. */
  IO_ERROR,
  /** A process died while it read its disk after a start. */
  DEATH_IN_RECOVERY,
  /** A process was about to die while it cut its log. */
  DEATH_AT_TRUNCATION,
  /** A process was about to die while it installed a history from the leader. */
  DEATH_AT_INSTALLATION,
  /** A server found its log or its snapshots damaged. */
  ROT_FOUND,
  /** A server got damaged entries back from another one. */
  REPAIRED,
  /** A server halted itself. */
  HALT,
  /** Links between servers were cut. */
  LINK_CUT,
  /** One direction of a link was blocked. */
  BLACKHOLE,
  /** Only one side noticed that a connection between servers had ended. */
  HALF_OPEN,
  /** A connection between servers was closed because it was silent for too long. */
  SILENT_LINK_CLOSED,
  /** A connection between servers was closed because a byte was corrupted. */
  WIRE_ERROR_FOUND,
  /** Data from an old connection arrived after the next one was up, and was dropped. */
  OLD_CONNECTION_DROPPED,
  /** A link was slow. */
  SLOW_LINK,
  /** A server accepted no connections. */
  ACCEPT_REFUSED,
  /** All clients lost their connections at once, several times. */
  RECONNECT_STORM,
  /** A client connection was closed because of an illegal message. */
  STRANGER_REFUSED,
  /** A leader moved to the next epoch because its zxid counter was exhausted. */
  EPOCH_ROLLED,
  /** A majority lost their disks, and the ensemble stopped serving. */
  EXCUSED,
  /** The ensemble was split. */
  PARTITION,
  /** A process was paused. */
  PAUSE,
  /** A clock jumped ahead. */
  CLOCK_LEAP,
  /** The disk of a leader hung. */
  LEADERS_DISK_HANGS,
  /** Disks were slow or hung while a majority was healthy, and nothing else went wrong. */
  SICK_MINORITY,
  /** The same without a healthy majority. */
  SICK_MAJORITY,
  /** A session was attached through the reserve of a full server. */
  RESERVE_USED,
  /** Another program filled the disk of a server. */
  DISK_FILLED,
  /** A process ended because its disk was full to the last byte. */
  DISK_FULL_ENDS,
  /** The log thread of a server waited for room on a full disk. */
  DISK_FULL_WAITS,
  /** A snapshot was put off because it would not have left enough room. */
  SNAPSHOT_POSTPONED,
  /** A write was refused for lack of disk space. */
  INSUFFICIENT_SPACE,
  /** A write was refused without a log entry, because the disks were full. */
  NOTHING_LOGGED,
  /** A client had a session that could only read, because the disks were full. */
  ONLY_READ,
  /** A write or a new watch was refused for lack of memory. */
  OVERLOADED,
  /** A write was undone, because the state would have ended above its memory ceiling. */
  CEILING_REACHED,
  /** An altered state became correct again before the next comparison. */
  DIFFERENCE_VANISHED,
  /** A one-shot watch fired. */
  WATCH_FIRED,
  /** A persistent watch received an event. */
  LASTING_WATCH_TOLD,
  /** After a move, a persistent watch received a change that was committed before the move. */
  TOLD_FROM_HISTORY,
  /** A persistent watch received a RESYNC. */
  RESYNC,
  /** An event was withheld from a client that may not read the znode. */
  EVENT_FILTERED,
  /** An event carried the data of its znode. */
  EVENT_WITH_DATA,
  /** An event carried children or siblings. */
  EVENT_WITH_NAMES,
  /** A linearizable read or a sync was answered. */
  LINEARIZABLE,
  /** A follower answered a linearizable read or a sync. */
  LINEARIZABLE_AT_FOLLOWER,
  /** An observer answered a linearizable read or a sync. */
  LINEARIZABLE_AT_OBSERVER,
  /** A linearizable read or a sync was sent to a deposed leader. */
  LINEARIZABLE_AT_DEPOSED,
  /** A read was answered by a server that lagged behind the committed zxid. */
  STALE_READ,
  /** A call was refused because of an access control list. */
  NO_AUTH,
  /** An access control list was refused. */
  INVALID_ACL,
  /** A quota refused a write. */
  QUOTA_EXCEEDED,
  /** A protection refused a write. */
  PROTECTED,
  /** A move took a child. */
  CHILD_MOVED,
  /** A marker prevented a move. */
  MOVE_BLOCKED,
  /** The ensemble deleted an expired znode. */
  SWEPT,
  /** A sweep skipped a znode that had changed since the leader saw it, or was no longer due. */
  SWEEP_SPARED,
  /** A client held the lock. */
  LOCK_HELD,
  /** A guarded write was refused because its guard was gone. */
  GUARD_REFUSED,
  /** A multi was refused as a whole. */
  MULTI_REFUSED,
  /** Wiped servers started with an outdated list while the other members were calling them. */
  STALE_LIST_CORRECTED,
  /** Wiped servers with an outdated list were starved at their start. */
  STARVED_AT_START,
  /** A server without a leader replaced damaged entries with the snapshot of a peer. */
  REPAIRED_BY_SNAPSHOT,
  /** An operator removed a learner while it was catching up. */
  LEARNER_CANCELLED,
  /** Wiped servers founded a second ensemble, which later met the first one. */
  SECOND_ENSEMBLE_STOPPED,
  /** Two restores of one backup and an empty disk were used in a random order. */
  RESTORED_TWICE
}
