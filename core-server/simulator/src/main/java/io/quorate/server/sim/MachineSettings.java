package io.quorate.server.sim;

import io.quorate.data.internal.Zxid;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.replication.Membership;
import io.quorate.server.replication.ReplicaConfig;
import io.quorate.server.replication.ReplicaConfigBuilder;
import io.quorate.server.statemachine.NextBuild;
import io.quorate.server.statemachine.StateVersions;
import io.quorate.server.storage.file.StorageOptions;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The configuration and the release with which a {@link Machine} starts its server. */
final class MachineSettings {
  private static final long MILLI = SimConfig.MILLI;
  private static final long HEARTBEAT_NANOS = 60 * MILLI;
  static final long ELECTION_MIN_NANOS = 350 * MILLI;
  private static final long ELECTION_MAX_NANOS = 700 * MILLI;
  private static final int SWEEP_BATCH = 3;

  /** Free space is measured often, so that a tiny reserve is enough. */
  private static final Duration MEASURE_INTERVAL = Duration.ofMillis(100);

  private final Simulation simulation;
  private final SimConfig config;
  private final int id;
  private final Xoshiro256 random;

  private @Nullable ServerConfig nodeConfig;

  /** The members in the configuration file. Null if the next start gets a new file. */
  private @Nullable Membership configured;

  private boolean upgraded;

  MachineSettings(Machine machine) {
    simulation = machine.simulation();
    config = machine.config();
    id = machine.id();
    random = machine.random();
  }

  /** Before a start, the operator may update the configuration file and install a release. */
  void beforeStart() {
    if (configured == null || (simulation.operator().hasChanged() && random.chance(1, 2))) {
      configured = simulation.operator().configuration(id);
    }
    if (config.faults().upgrade()) {
      upgraded = simulation.upgrades().startsUpgraded(id, upgraded, random.chance(2, 3));
    }
  }

  /** Lets the next start use a new configuration file. */
  void forgetMembers() {
    configured = null;
  }

  void upgrade() {
    upgraded = true;
  }

  ReplicaConfig replicaConfig() {
    int windowBytes = hasSmallWindow(config) ? 2_000 : config.tailBytes() / 4;
    return new ReplicaConfigBuilder(id, configured)
        .withTimings(HEARTBEAT_NANOS, ELECTION_MIN_NANOS, ELECTION_MAX_NANOS)
        .withLimits(
            new ReplicaConfig.Limits(config.tailBytes(), 600, windowBytes, 700, 7, counterMax()))
        .build();
  }

  /** Whether a few writes fill the window of entries that a follower has not acknowledged. */
  static boolean hasSmallWindow(SimConfig config) {
    return config.tailBytes() < SimConfig.LARGE_TAIL_BYTES;
  }

  StorageOptions storageOptions() {
    return new StorageOptions(
        (int) config.segmentBytes(), config.snapshotsKept(), 0, config.diskReserveBytes(), false);
  }

  /** In a run with upgrades, a machine restarts at some time with a future release. */
  StateVersions versions() {
    return config.faults().upgrade() && upgraded ? NextBuild.VERSIONS : StateVersions.OF_THIS_BUILD;
  }

  /** Builds the configuration only once, because that takes longer than the rest of a start. */
  ServerConfig nodeConfig() {
    if (nodeConfig == null) {
      nodeConfig =
          ServerConfig.of(
              "server.id",
              id,
              "ensemble.servers",
              "%d@127.0.0.%d:2888".formatted(id, id),
              "limits.memory.budget",
              simulation.memoryBudgetBytes(),
              "client.connections.max",
              config.connectionsMax(),
              "session.timeout.min",
              config.sessionTimeoutMillis(),
              "snapshot.every.commands",
              config.snapshotEvery(),
              "snapshot.every.bytes",
              1 << 20,
              "storage.disk.reserve",
              config.diskReserveBytes(),
              "storage.disk.interval",
              MEASURE_INTERVAL,
              "sweep.due.interval",
              Duration.ofNanos(config.dueEveryNanos()),
              "sweep.containers.interval",
              Duration.ofNanos(config.containersEveryNanos()),
              "sweep.batch.max",
              SWEEP_BATCH,
              "watch.history.changes.max",
              config.historyChanges(),
              "watch.history.bytes.max",
              1 << 20,
              "watch.slice.work",
              config.sliceWork(),
              "watch.turn.slices",
              config.turnSlices());
    }
    return nodeConfig;
  }

  /** The highest counter of an epoch. It is small enough that epochs end within a run. */
  long counterMax() {
    return config.faults().nearLimits() ? 50 : Zxid.COUNTER_MAX;
  }
}
