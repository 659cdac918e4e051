package io.quorate.server.sim;

import io.quorate.server.config.StorageConfig;
import io.quorate.server.storage.file.SegmentSize;
import java.util.EnumMap;
import java.util.Locale;

/**
 * The parameters of one run, derived from its seed and preset. Times are in nanoseconds, and an
 * interval of 0 means never. Limits are small on purpose, so that short runs reach rare code paths.
 *
 * @param servers the number of voters, observers and spares; their ids are 1 to {@code servers}
 * @param observerIds bit {@code 1 << id} for each server that is an observer at the founding
 * @param spares the number of servers with the highest ids that are not members at the founding
 */
record SimConfig(
    Preset preset,
    int servers,
    int observerIds,
    int spares,
    int clients,
    int calls,
    int pipeline,
    long sessionTimeoutMillis,
    long segmentBytes,
    int snapshotEvery,
    int snapshotsKept,
    int tailBytes,
    int historyChanges,
    int sliceWork,
    int turnSlices,
    long dueEveryNanos,
    long containersEveryNanos,
    long memoryBudgetBytes,
    long diskReserveBytes,
    long networkDelayNanos,
    long diskDelayNanos,
    long tickNanos,
    int clockRatePpm,
    long safetyNanos,
    Faults faults) {
  /** The first client id. It lets a trace distinguish clients from servers. */
  static final int CLIENT_ID_BASE = 100;

  private static final int RATE_PPM = 50_000;
  private static final int RATE_PPM_WITH_LEAPS = 10_000;

  /** Each run picks one of these at random. */
  private static final int[] VOTERS = {1, 3, 3, 3, 3, 3, 3, 3, 3, 5, 5, 5, 5, 5, 7, 7};

  private static final int SEGMENT_BYTES_MIN = 4_096;
  private static final int SEGMENT_BYTES_MAX = 9_000;

  /** The reserve lies between the smallest allowed value and this multiple of it. */
  private static final int RESERVE_GROWTH_MAX = 2;

  /**
   * The number of retained snapshots. It is usually one, so that followers often need a full
   * snapshot.
   */
  private static final int[] KEPT = {1, 1, 1, 2, 3};

  private static final int[] HISTORIES = {0, 4, 25, 150, 10_000};

  /**
   * The watch work per slice, and the slices per turn. Small values interrupt the firing of watches
   * at every point.
   */
  private static final int[] SLICES = {1, 1, 2, 3, 128};

  private static final int[] OBSERVERS = {0, 0, 0, 1, 1, 2};

  private static final int SPARES_MAX = 2;

  private static final int CROWD_CONNECTIONS_MAX = 2;

  /** Long enough for an election. */
  private static final long CROWD_TIMEOUT_MILLIS = 4_000;

  /** More than the log of any run. */
  static final int LARGE_TAIL_BYTES = 1 << 20;

  static final long MILLI = 1_000_000L;
  static final long SECOND = 1_000_000_000L;

  /**
   * The mean intervals between the faults of each family. Families that are not listed never occur.
   *
   * @param syncPhaseOnly whether faults prefer servers that are synchronizing with a leader
   * @param upgrade whether servers are upgraded when they restart
   * @param nearLimits whether epochs and zxid counters start near their maximum
   * @param overBudget whether a majority may lose their disks, in which case only safety is checked
   */
  record Faults(
      EnumMap<Fault, Long> intervals,
      boolean syncPhaseOnly,
      boolean upgrade,
      boolean nearLimits,
      boolean overBudget) {
    long interval(Fault fault) {
      return intervals.getOrDefault(fault, 0L);
    }
  }

  /** Draws the configuration of a run. */
  static SimConfig draw(Preset preset, long seed) {
    Xoshiro256 random = Xoshiro256.named(seed, "config/" + preset.name());
    Xoshiro256 shape = Xoshiro256.named(seed, "shape/" + preset.name());
    Xoshiro256 slices = Xoshiro256.named(seed, "slices/" + preset.name());
    Xoshiro256 sweeps = Xoshiro256.named(seed, "sweeps/" + preset.name());
    Xoshiro256 sizes = Xoshiro256.named(seed, "sizes/" + preset.name());
    int voters = VOTERS[shape.below(VOTERS.length)];
    int observers = OBSERVERS[shape.below(OBSERVERS.length)];
    int servers = voters + observers;
    int spares = Xoshiro256.named(seed, "spares/" + preset.name()).below(SPARES_MAX + 1);
    Faults faults = preset.faults(random);
    long segmentBytes = sizes.between(SEGMENT_BYTES_MIN, SEGMENT_BYTES_MAX);
    return new SimConfig(
        preset,
        servers + spares,
        observerIds(shape, servers, observers),
        spares,
        preset == Preset.CROWD ? 2 * CROWD_CONNECTIONS_MAX * servers : (int) random.between(2, 5),
        (int) random.between(150, 450),
        (int) (random.chance(1, 3) ? 1 : random.between(2, 12)),
        preset == Preset.CROWD ? CROWD_TIMEOUT_MILLIS : random.between(1_500, 4_000),
        segmentBytes,
        (int) random.between(5, 50),
        KEPT[Xoshiro256.named(seed, "kept/" + preset.name()).below(KEPT.length)],
        preset == Preset.SICK_DISK && (voters == 1 || random.chance(2, 3))
            ? LARGE_TAIL_BYTES
            : (int) random.between(0, 3_000),
        HISTORIES[shape.below(HISTORIES.length)],
        SLICES[slices.below(SLICES.length)],
        slices.chance(1, 4) ? Integer.MAX_VALUE : (int) slices.between(1, 3),
        sweeps.chance(1, 3) ? 250 * MILLI : sweeps.between(10, 50) * MILLI,
        sweeps.chance(1, 3) ? 700 * MILLI : sweeps.between(10, 100) * MILLI,
        memoryBudget(preset, shape),
        faults.interval(Fault.FULL_DISK) > 0
            ? SegmentSize.fileBytes((int) segmentBytes)
                * shape.between(
                    StorageConfig.RESERVE_SEGMENTS_MIN,
                    RESERVE_GROWTH_MAX * StorageConfig.RESERVE_SEGMENTS_MIN)
            : 0,
        random.between(100, 4_000) * 1_000L,
        (preset == Preset.SLOW_DISK ? random.between(15, 150) * MILLI : 0)
            + random.between(50, 4_000) * 1_000L,
        10 * MILLI,
        rate(preset, faults),
        random.between(10, 25) * SECOND,
        faults);
  }

  /**
   * The simplest configuration: three servers, one client that calls only on demand, and fast links
   * and disks. It provides the defaults for a {@link Scenario}.
   */
  static SimConfig plain() {
    return plain(false, false, false);
  }

  static SimConfig plain(boolean upgrade, boolean nearLimits, boolean overBudget) {
    return new SimConfig(
        Preset.CALM,
        3,
        0,
        0,
        1,
        0,
        1,
        4_000,
        SEGMENT_BYTES_MAX,
        1_000,
        1,
        LARGE_TAIL_BYTES,
        10_000,
        128,
        Integer.MAX_VALUE,
        250 * MILLI,
        700 * MILLI,
        Long.MAX_VALUE,
        0,
        MILLI,
        MILLI,
        10 * MILLI,
        0,
        SECOND,
        new Faults(new EnumMap<>(Fault.class), false, upgrade, nearLimits, overBudget));
  }

  /** At the end of a run, the state usually takes about 20,000 bytes. */
  private static long memoryBudget(Preset preset, Xoshiro256 shape) {
    return preset == Preset.LOW_DISK && shape.chance(1, 2)
        ? shape.between(8_000, 20_000)
        : Long.MAX_VALUE;
  }

  /** Picks random ids, so that observers do not always have the highest ones. */
  private static int observerIds(Xoshiro256 shape, int servers, int observers) {
    int drawn = 0;
    while (Integer.bitCount(drawn) < observers) {
      drawn |= 1 << (1 + shape.below(servers));
    }
    return drawn;
  }

  boolean isVoter(int id) {
    return (observerIds & 1 << id) == 0;
  }

  /** Returns how many connections each server admits without its reserve. */
  int connectionsMax() {
    return preset == Preset.CROWD ? CROWD_CONNECTIONS_MAX : 10_000;
  }

  int voters() {
    return servers - spares - Integer.bitCount(observerIds);
  }

  /**
   * The maximum clock drift in parts per million. A leader counts a clock jump as up to 100 ms.
   * Together with 5 % drift at both ends, that would exceed the safe deadline's margin of a tenth
   * of the timeout.
   */
  private static int rate(Preset preset, Faults faults) {
    if (preset != Preset.CLOCK && preset != Preset.SWARM) {
      return 0;
    }
    return faults.interval(Fault.CLOCK_LEAP) > 0 ? RATE_PPM_WITH_LEAPS : RATE_PPM;
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "preset=%s voters=%d observers=%d spares=%d clients=%d calls=%d pipeline=%d timeout=%dms"
            + " segment=%dB snapshot-every=%d kept=%d tail=%dB history=%d slice=%dx%d"
            + " sweeps=%d/%dms memory=%dB reserve=%dB net=%dus disk=%dus clock=%dppm safety=%ds %s",
        preset.name().toLowerCase(Locale.ROOT).replace('_', '-'),
        voters(),
        Integer.bitCount(observerIds),
        spares,
        clients,
        calls,
        pipeline,
        sessionTimeoutMillis,
        segmentBytes,
        snapshotEvery,
        snapshotsKept,
        tailBytes,
        historyChanges,
        sliceWork,
        turnSlices,
        dueEveryNanos / MILLI,
        containersEveryNanos / MILLI,
        memoryBudgetBytes,
        diskReserveBytes,
        networkDelayNanos / 1_000,
        diskDelayNanos / 1_000,
        clockRatePpm,
        safetyNanos / SECOND,
        faults);
  }
}
