package io.quorate.server.sim;

/** The families of faults. Each has its own random stream and its own mean interval. */
enum Fault {
  /** A process dies and starts again. */
  DEATH(3),
  /** A process dies at one of its next disk operations. */
  DEATH_AT_DISK(3),
  /** A process dies between two effects of one step. */
  DEATH_BETWEEN_EFFECTS(3),
  /** All processes die. */
  KILL_ALL(10),
  /** A process is paused. */
  PAUSE(5),
  /** The connection of two servers is cut. */
  CUT(3),
  /** One direction between two servers is blocked. */
  BLACKHOLE(4),
  /**
   * The network is partitioned: one server alone, two sides, two sides with a bridge, or one
   * direction only.
   */
  PARTITION(4),
  /** The leader is isolated or paused, while clients keep sending requests to both sides. */
  DEPOSE(5),
  /**
   * Followers commit before the leader does: the acknowledgements of half of them are late, and the
   * disks of the others are slow.
   */
  LEADER_BEHIND(6),
  /** A client's connection is cut. */
  CLIENT_CUT(3),
  /** A client is paused. */
  CLIENT_PAUSE(5),
  /** A client is cut off from one server or all. */
  CLIENT_ISOLATION(5),
  /** A client dies; another one takes its place. */
  CLIENT_DEATH(6),
  /** A client closes its session, and its server loses the leader before it learns the result. */
  LAST_CALLS(4),
  /** A server loses its disk. */
  WIPE(10),
  /** Bytes on a disk are corrupted. */
  ROT(14),
  /** The newest entries exist only on a corrupted disk and on servers that are down. */
  LAST_COPY(15),
  /** One sector, write or file of a disk is lost, or was written to the wrong place. */
  DAMAGE(14),
  /** A server's disk is replaced by an old image of it, without the superblock. */
  OLD_IMAGE(12),
  /** A read, a write or a sync fails once. */
  IO_ERROR(6),
  /** A process dies again and again, also while it reads its disk. */
  CRASH_LOOP(9),
  /** A process dies while it cuts its log or replaces its history. */
  DEATH_AT_CHANGE(4),
  /** Only one side notices that a connection between servers has ended. */
  HALF_OPEN(5),
  /** A byte is corrupted in transit between two servers. */
  WIRE_ERROR(4),
  /** A direction between two servers is slow for a while. */
  SLOW_LINK(5),
  /** A server accepts no connections for a while. */
  REFUSED_ACCEPT(7),
  /** All clients lose their connections, several times in a row. */
  RECONNECT_STORM(8),
  /** A client violates the client protocol. */
  STRANGER(3),
  /** A server's clock jumps ahead. */
  CLOCK_LEAP(9),
  /** A disk is slow for a while. */
  SLOW_DISK(6),
  /** The disk of the leader hangs, or those of several servers. The processes stay alive. */
  HUNG_DISK(8),
  /** See {@link SickDisks}. It occurs only in its own preset. */
  SICK_DISKS(1),
  /**
   * A process of a healthy ensemble dies for a session timeout. It occurs only in the preset {@link
   * Preset#CROWD}.
   */
  FAILOVER(1),
  /** A server's state is corrupted without its knowledge. */
  ALTERATION(4),
  /** Another program fills disks for a while, either into the reserve or completely. */
  FULL_DISK(6),
  /** A process receives SIGTERM and starts again. */
  SHUTDOWN(3),
  /** An operator adds, removes, promotes, demotes or replaces servers. */
  CHANGE_OF_MEMBERS(3);

  /** The mean number of seconds between two such faults in a run with all families. */
  final long usualSeconds;

  Fault(long usualSeconds) {
    this.usualSeconds = usualSeconds;
  }
}
