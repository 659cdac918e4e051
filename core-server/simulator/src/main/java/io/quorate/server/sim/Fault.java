package io.quorate.server.sim;

/** The families of faults, each with a stream of randomness and a mean interval of its own. */
enum Fault {
  /** A process dies and starts again. */
  DEATH(3),
  /** A process dies at one of its next disk operations. */
  DEATH_AT_DISK(3),
  /** A process dies between two effects of one step. */
  DEATH_BETWEEN_EFFECTS(3),
  /** All processes die. */
  KILL_ALL(10),
  /** A process stands still. */
  PAUSE(5),
  /** The connection of two servers is cut. */
  CUT(3),
  /** One direction between two servers stands still: a one-way cut. */
  BLACKHOLE(4),
  /** The ensemble is split: one alone, two sides, or two sides with a bridge; or one way only. */
  PARTITION(4),
  /** The leader alone is cut off or stands still, while clients go on asking on both sides. */
  DEPOSE(5),
  /** A client's connection is cut. */
  CLIENT_CUT(3),
  /** A client stands still. */
  CLIENT_PAUSE(5),
  /** A client is cut off from one server or all. */
  CLIENT_ISOLATION(5),
  /** A client dies; another one takes its place. */
  CLIENT_DEATH(6),
  /** A client ends its session, and its server loses the leader before it can know that. */
  LAST_CALLS(4),
  /** A server loses its disk. */
  WIPE(10),
  /** Bytes on a disk rot. */
  ROT(14),
  /** The newest entries are left on a disk that rots, and on servers that are down. */
  LAST_COPY(15),
  /** One sector, write or file of a disk is lost, or was written to the wrong place. */
  DAMAGE(14),
  /** A server's disk is replaced by an old image of it, without the superblock. */
  OLD_IMAGE(12),
  /** A disk fails once, to read, to write all or to sync. */
  IO_ERROR(6),
  /** A process dies again and again, also while it reads its disk. */
  CRASH_LOOP(9),
  /** A process dies while it cuts its log or replaces its history. */
  DEATH_AT_CHANGE(4),
  /** One side of a connection between servers sees its end, the other does not. */
  HALF_OPEN(5),
  /** A byte changes between two servers. */
  WIRE_ERROR(4),
  /** A direction between two servers is slow for a while. */
  SLOW_LINK(5),
  /** A server accepts no connections for a while. */
  REFUSED_ACCEPT(7),
  /** All clients lose their connections, several times in a row. */
  RECONNECT_STORM(8),
  /** Somebody connects who speaks the clients' protocol badly. */
  STRANGER(3),
  /** A server's clock leaps. */
  CLOCK_LEAP(9),
  /** A disk is slow for a while. */
  SLOW_DISK(6),
  /** The leader's disk hangs: it is alive and of no use. */
  HUNG_DISK(8),
  /** A server's state is altered behind its back. */
  ALTERATION(4),
  /** Something else fills disks for a while: below the reserve, or to the last byte. */
  FULL_DISK(6),
  /** A process receives SIGTERM and starts again. */
  SHUTDOWN(3),
  /** An operator adds, removes, promotes, demotes or replaces servers. Every run has this. */
  CHANGE_OF_MEMBERS(3);

  /** Seconds between two of them in a run that has some of everything. */
  final long usualSeconds;

  Fault(long usualSeconds) {
    this.usualSeconds = usualSeconds;
  }
}
