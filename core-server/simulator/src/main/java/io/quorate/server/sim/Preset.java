package io.quorate.server.sim;

import java.util.EnumMap;
import java.util.Locale;

/** Which families of faults a run may have. */
enum Preset {
  /** No faults, only membership changes. Nothing may go wrong. */
  CALM,
  /** Cuts, blackholes, partitions of the links between servers; cuts at clients. */
  NET,
  /** Processes crash at any point, alone or together, or stop gracefully. */
  CRASH,
  /** Crashes at disk operations, and disks that are slow, wiped or corrupted. */
  DISK,
  /** Clocks drift by up to 5 % or jump, and processes pause. */
  CLOCK,
  /** Deaths and cuts aimed at servers that are synchronizing with a leader. */
  SYNC_STORM,
  /** Clients that move, pause beyond their time-out and lose their links. */
  SESSION,
  /**
   * Disks are much slower than the links, and links are cut, so roles change while writes are
   * pending.
   */
  SLOW_DISK,
  /** One disk after another is corrupted. */
  ROT,
  /** States are altered and servers are upgraded, together with crashes and cut links. */
  DIVERGENCE,
  /**
   * Disks fill up and are freed again, together with crashes and cut links. The memory budget is
   * small.
   */
  LOW_DISK,
  /**
   * Connections are half-open, corrupted, slow or refused, and some clients violate the protocol.
   */
  WIRE,
  /**
   * Disks lose sectors, writes and files, or return errors. Processes crash at critical moments.
   */
  DAMAGE,
  /**
   * More than a minority of the disks is lost or damaged. The ensemble may stop, but must never
   * answer wrongly.
   */
  LOSSES,
  /** Epochs and zxid counters start near their maximum, together with crashes and cut links. */
  LIMITS,
  /** Disks are slow or hang, clients die, and nothing else goes wrong. The members stay. */
  SICK_DISK,
  /**
   * Twice as many clients as the servers admit, and one server after the other dies. The members
   * stay.
   */
  CROWD,
  /** A random subset of everything. */
  SWARM;

  static Preset ofName(String name) {
    return valueOf(name.toUpperCase(Locale.ROOT).replace('-', '_'));
  }

  /**
   * The default preset of a seed. The presets take turns, and the swarm is as frequent as any
   * other.
   */
  static Preset ofSeed(long seed) {
    int turn = (int) Math.floorMod(seed, 2L * values().length);
    return turn < values().length ? values()[turn] : SWARM;
  }

  String optionName() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  SimConfig.Faults faults(Xoshiro256 random) {
    Draw draw = new Draw(random);
    switch (this) {
      case CALM -> {}
      case NET ->
          draw.with(Fault.CUT, 2)
              .with(Fault.BLACKHOLE, 2)
              .with(Fault.PARTITION, 3)
              .with(Fault.DEPOSE, 4)
              .with(Fault.LEADER_BEHIND, 4)
              .with(Fault.CLIENT_CUT, 2)
              .with(Fault.CLIENT_ISOLATION, 4);
      case CRASH ->
          draw.with(Fault.DEATH, 3)
              .with(Fault.DEATH_AT_DISK, 4)
              .with(Fault.DEATH_BETWEEN_EFFECTS, 4)
              .with(Fault.KILL_ALL, 9)
              .with(Fault.SHUTDOWN, 4)
              .with(Fault.CUT, 4)
              .with(Fault.CLIENT_DEATH, 8);
      case DISK ->
          draw.with(Fault.DEATH, 6)
              .with(Fault.DEATH_AT_DISK, 2)
              .with(Fault.KILL_ALL, 12)
              .with(Fault.PARTITION, 8)
              .with(Fault.WIPE, 8)
              .with(Fault.ROT, 9)
              .with(Fault.SLOW_DISK, 4);
      case SYNC_STORM ->
          draw.with(Fault.DEATH, 1)
              .with(Fault.DEATH_AT_DISK, 1)
              .with(Fault.DEATH_BETWEEN_EFFECTS, 1)
              .with(Fault.KILL_ALL, 12)
              .with(Fault.CUT, 1)
              .with(Fault.BLACKHOLE, 2)
              .with(Fault.PARTITION, 5)
              .with(Fault.SLOW_DISK, 4);
      case SESSION ->
          draw.with(Fault.DEATH, 8)
              .with(Fault.DEATH_BETWEEN_EFFECTS, 8)
              .with(Fault.SHUTDOWN, 5)
              .with(Fault.PAUSE, 8)
              .with(Fault.PARTITION, 8)
              .with(Fault.CLIENT_CUT, 1)
              .with(Fault.CLIENT_PAUSE, 3)
              .with(Fault.CLIENT_ISOLATION, 3)
              .with(Fault.CLIENT_DEATH, 4)
              .with(Fault.LAST_CALLS, 2);
      case SLOW_DISK ->
          draw.with(Fault.DEATH, 3)
              .with(Fault.DEATH_AT_DISK, 6)
              .with(Fault.KILL_ALL, 15)
              .with(Fault.CUT, 1)
              .with(Fault.BLACKHOLE, 1)
              .with(Fault.PARTITION, 4)
              .with(Fault.HUNG_DISK, 6)
              .with(Fault.SLOW_DISK, 2);
      case ROT -> draw.with(Fault.DEATH, 6).with(Fault.ROT, 1).with(Fault.LAST_COPY, 3);
      case CLOCK -> {
        draw.with(Fault.DEATH, 9).with(Fault.PAUSE, 3).with(Fault.BLACKHOLE, 6);
        draw.with(Fault.PARTITION, 8).with(Fault.CLIENT_PAUSE, 4).with(Fault.CLIENT_ISOLATION, 5);
        if (random.chance(1, 2)) {
          draw.with(Fault.CLOCK_LEAP, 6);
        }
      }
      case DIVERGENCE ->
          draw.with(Fault.DEATH, 5)
              .with(Fault.KILL_ALL, 12)
              .with(Fault.PAUSE, 9)
              .with(Fault.CUT, 5)
              .with(Fault.BLACKHOLE, 8)
              .with(Fault.PARTITION, 9)
              .with(Fault.CLIENT_CUT, 2)
              .with(Fault.CLIENT_DEATH, 2)
              .with(Fault.ALTERATION, 1);
      case LOW_DISK ->
          draw.with(Fault.DEATH, 6)
              .with(Fault.DEATH_AT_DISK, 8)
              .with(Fault.PARTITION, 9)
              .with(Fault.DEPOSE, 9)
              .with(Fault.SLOW_DISK, 9)
              .with(Fault.WIPE, 15)
              .with(Fault.CLIENT_DEATH, 8)
              .with(Fault.FULL_DISK, 3);
      case WIRE ->
          draw.with(Fault.DEATH, 9)
              .with(Fault.CUT, 6)
              .with(Fault.BLACKHOLE, 6)
              .with(Fault.HALF_OPEN, 2)
              .with(Fault.WIRE_ERROR, 1)
              .with(Fault.SLOW_LINK, 3)
              .with(Fault.REFUSED_ACCEPT, 4)
              .with(Fault.RECONNECT_STORM, 5)
              .with(Fault.STRANGER, 1);
      case DAMAGE ->
          draw.with(Fault.DEATH, 6)
              .with(Fault.PARTITION, 9)
              .with(Fault.KILL_ALL, 15)
              .with(Fault.DAMAGE, 3)
              .with(Fault.OLD_IMAGE, 6)
              .with(Fault.IO_ERROR, 2)
              .with(Fault.CRASH_LOOP, 5)
              .with(Fault.DEATH_AT_CHANGE, 2);
      case LOSSES ->
          draw.with(Fault.DEATH, 5)
              .with(Fault.PARTITION, 9)
              .with(Fault.KILL_ALL, 9)
              .with(Fault.WIPE, 5)
              .with(Fault.DAMAGE, 4);
      case LIMITS ->
          draw.with(Fault.DEATH, 4)
              .with(Fault.KILL_ALL, 12)
              .with(Fault.CUT, 5)
              .with(Fault.PARTITION, 8)
              .with(Fault.DEPOSE, 9)
              .with(Fault.WIPE, 15);
      case SICK_DISK -> draw.with(Fault.SICK_DISKS, 1).with(Fault.CLIENT_DEATH, 6);
      case CROWD -> draw.with(Fault.FAILOVER, 1);
      case SWARM -> {
        for (Fault fault : Fault.values()) {
          if (fault != Fault.CHANGE_OF_MEMBERS
              && fault != Fault.SICK_DISKS
              && fault != Fault.FAILOVER
              && random.chance(1, 2)) {
            draw.with(fault, fault.usualSeconds);
          }
        }
      }
    }
    boolean syncPhaseOnly = this == SYNC_STORM || (this == SWARM && random.chance(1, 5));
    boolean upgrade = this == DIVERGENCE || (this == SWARM && random.chance(1, 4));
    boolean nearLimits = this == LIMITS || (this == SWARM && random.chance(1, 6));
    if (this != SICK_DISK && this != CROWD) {
      draw.intervals.put(
          Fault.CHANGE_OF_MEMBERS, Fault.CHANGE_OF_MEMBERS.usualSeconds * SimConfig.SECOND);
    }
    return new SimConfig.Faults(draw.intervals, syncPhaseOnly, upgrade, nearLimits, this == LOSSES);
  }

  /** Derives the fault intervals of one run from the usual intervals. */
  private static final class Draw {
    final EnumMap<Fault, Long> intervals = new EnumMap<>(Fault.class);
    private final Xoshiro256 random;

    Draw(Xoshiro256 random) {
      this.random = random;
    }

    Draw with(Fault fault, long seconds) {
      intervals.put(
          fault, random.between(seconds * SimConfig.SECOND / 2, seconds * SimConfig.SECOND * 2));
      return this;
    }
  }
}
