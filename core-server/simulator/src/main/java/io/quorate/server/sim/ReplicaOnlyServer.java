package io.quorate.server.sim;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorate.data.internal.Zxid;
import io.quorate.server.node.StorageWorker;
import io.quorate.server.replication.Effect;
import io.quorate.server.replication.EnsembleMember;
import io.quorate.server.replication.EntryKind;
import io.quorate.server.replication.EpochBoundary;
import io.quorate.server.replication.Input;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.Membership;
import io.quorate.server.replication.Replica;
import io.quorate.server.replication.ReplicaConfig;
import io.quorate.server.replication.ReplicaConfigBuilder;
import io.quorate.server.replication.SnapshotMeta;
import io.quorate.server.storage.Storage;
import io.quorate.server.storage.file.FileStorage;
import io.quorate.server.storage.file.ImportedHistory;
import io.quorate.server.storage.file.SimDisk;
import io.quorate.server.storage.file.StorageOptions;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A server of a {@link ReplicaOnlyPhase}: a replica and its storage, without a state or clients.
 */
final class ReplicaOnlyServer {
  private static final long MILLI = SimConfig.MILLI;

  /** One connection. Messages of an earlier one are lost. */
  private record Link(ReplicaOnlyServer peer, long delayNanos) {}

  private final ReplicaOnlyPhase story;
  private final Scheduler scheduler;
  private final int id;
  private final Xoshiro256 random;
  private final SimClock clock;
  private final TreeMap<Integer, Link> links = new TreeMap<>();
  private Set<Integer> known = Set.of();
  private SimDisk disk;
  private @Nullable Replica replica;
  private @Nullable StorageWorker worker;
  private @Nullable FileStorage storage;
  private long diskBusyUntilNanos;
  private long appliedZxid;
  private long lastCommandZxid;
  private Starvation starvation = Starvation.NONE;

  ReplicaOnlyServer(ReplicaOnlyPhase story, Scheduler scheduler, int id) {
    this.story = story;
    this.scheduler = scheduler;
    this.id = id;
    random = scheduler.random("bare/" + id);
    clock = new SimClock(scheduler, 0, 0, random.between(-100, 100));
    disk = emptyDisk();
  }

  int id() {
    return id;
  }

  long wallMillis() {
    return clock.wallMillis();
  }

  long appliedZxid() {
    return appliedZxid;
  }

  /** The last command that this process has applied, or the snapshot that it has loaded since. */
  long lastCommandZxid() {
    return lastCommandZxid;
  }

  boolean serves() {
    return replica != null && replica.status().serving();
  }

  /** Whether this server serves and knows that the given members are committed as voters. */
  boolean hasSettledIn(Membership wanted) {
    return serves()
        && replica.membership().isConfiguredLike(wanted)
        && replica.membership().members().stream().allMatch(one -> one.incarnation() != 0);
  }

  // --- disk and process --------------------------------------------------------------------------

  SimDisk emptyDisk() {
    return new SimDisk(random);
  }

  SimDisk restoredDisk(long clusterId, long zxid) {
    SimDisk restored = emptyDisk();
    List<EpochBoundary> boundaries = List.of(new EpochBoundary(zxid, clusterId));
    Membership none = new Membership(0, List.of());
    SnapshotMeta meta = new SnapshotMeta(clusterId, zxid, clusterId, 1, boundaries, none, 1, 0);
    ImportedHistory.write(restored, meta, List.of(ByteBuffer.allocate(8)).iterator());
    return restored;
  }

  void insert(SimDisk other) {
    disk = other;
  }

  void wipe() {
    stop();
    disk = emptyDisk();
  }

  void start(Membership listed) {
    ReplicaConfig config =
        new ReplicaConfigBuilder(id, listed)
            .withTimings(100 * MILLI, 350 * MILLI, 700 * MILLI)
            .withFoundingDelay(1_500 * MILLI)
            .withLimits(new ReplicaConfig.Limits(1 << 20, 64 << 10, 1 << 20, 512, 4_000, 1 << 20))
            .build();
    appliedZxid = Zxid.NONE;
    lastCommandZxid = Zxid.NONE;
    storage = new FileStorage(disk, id, new StorageOptions(16 << 10, 1), text -> {});
    worker = new StorageWorker(storage, clock, event -> {});
    replica = new Replica(config, random);
    step(new Input.Start(worker.recover(null, random)));
    tick(replica);
  }

  void starve(Starvation next) {
    starvation = next;
  }

  private boolean takesCalls() {
    return replica != null && !starvation.lastsAt(scheduler.now());
  }

  /** Whether its own log has all applied entries, which a snapshot needs. */
  boolean mayTakeSnapshot() {
    return appliedZxid <= replica.status().durableZxid();
  }

  /** Writes a snapshot of the applied entries, and returns its zxid. */
  long takeSnapshot() {
    SnapshotMeta meta = replica.snapshotMetaAt(appliedZxid, 1, 1, 0);
    Storage.SnapshotSink sink = storage.createSnapshot(meta);
    sink.write(ByteBuffer.allocate(2 << 10));
    sink.commit();
    step(new Input.SnapshotTaken(meta));
    return meta.zxid();
  }

  /** Damages the entry with this payload, if the log still has it. Its first bytes are unique. */
  void damage(byte[] payload) {
    String start = new String(payload, 0, Long.BYTES, ISO_8859_1);
    for (String name : disk.files()) {
      int offset = new String(disk.content(name), ISO_8859_1).indexOf(start);
      if (offset >= 0) {
        disk.alter(
            name,
            bytes -> {
              bytes[offset] ^= 1;
              return bytes;
            });
      }
    }
  }

  /** Cuts the power. */
  void stop() {
    end(disk::crash);
  }

  /** Ends the process. Its unsynced data survives. */
  void kill() {
    end(disk::kill);
  }

  private void end(Runnable ofDisk) {
    if (replica != null) {
      story.note(this, "stops");
      replica = null;
      ofDisk.run();
      List.copyOf(links.values()).forEach(link -> disconnect(link.peer()));
    }
  }

  private void tick(Replica running) {
    if (replica == running) {
      step(new Input.Tick());
      long pauseNanos = takesCalls() ? 0 : starvation.pauseNanos();
      if (takesCalls() || pauseNanos > 0) { // a process that wakes up ticks before it reads sockets
        step(new Input.Listened());
      }
      scheduler.after(pauseNanos + random.between(30, 50) * MILLI, () -> tick(running));
    }
  }

  // --- network -----------------------------------------------------------------------------------

  /** Connects two running servers if one of them knows the other. */
  void connect(ReplicaOnlyServer other, long delayNanos) {
    boolean calls = known.contains(other.id) || other.known.contains(id);
    if (calls && takesCalls() && other.takesCalls() && !links.containsKey(other.id)) {
      links.put(other.id, new Link(other, delayNanos));
      other.links.put(id, new Link(this, delayNanos));
      step(new Input.PeerUp(other.id));
      other.step(new Input.PeerUp(id));
    }
  }

  void disconnect(ReplicaOnlyServer other) {
    if (links.remove(other.id) != null) {
      other.links.remove(id);
      step(new Input.PeerDown(other.id, "closed"));
      other.step(new Input.PeerDown(id, "closed"));
    }
  }

  // --- effects -----------------------------------------------------------------------------------

  void step(Input input) {
    Replica running = replica;
    if (running != null) {
      running
          .step(input, clock.monotonicNanos(), clock.wallMillis())
          .forEach(effect -> execute(running, effect));
    }
  }

  private void execute(Replica running, Effect effect) {
    if (effect instanceof Effect.Send send) {
      send(send);
    } else if (effect instanceof Effect.Storage work) {
      store(running, work);
    } else if (effect instanceof Effect.Connect connect) {
      know(connect.peers().stream().map(EnsembleMember::id).collect(Collectors.toSet()));
    } else if (effect instanceof Effect.Deliver deliver) {
      for (LogEntry entry : deliver.entries()) {
        if (entry.kind() == EntryKind.COMMANDS) {
          story.applied(this, running.clusterId(), entry);
          lastCommandZxid = entry.zxid();
        }
        appliedZxid = entry.zxid();
      }
    } else if (effect instanceof Effect.LoadSnapshot load) {
      appliedZxid = load.meta().zxid();
      lastCommandZxid = appliedZxid;
    } else if (effect instanceof Effect.RoleChanged changed) {
      story.note(this, changed.cause());
    } else if (effect instanceof Effect.Notice notice) {
      story.note(this, notice.text());
    } else if (effect instanceof Effect.Halt halt) {
      story.halted(this, halt.reason());
      scheduler.after(0, this::stop);
    }
  }

  private void send(Effect.Send send) {
    Link link = links.get(send.peer());
    if (link != null) {
      scheduler.after(
          link.delayNanos(),
          () -> {
            if (isOpen(link)) {
              link.peer().step(new Input.Receive(id, send.message()));
            }
          });
    }
  }

  @SuppressWarnings("ReferenceEquality") // a later connection can have equal fields
  private boolean isOpen(Link link) {
    return links.get(link.peer().id) == link;
  }

  private void store(Replica running, Effect.Storage work) {
    if (work instanceof Effect.StageSwitch change && change.keepsLog()) {
      story.outer.coverage().hit(CoveragePoint.REPAIRED_BY_SNAPSHOT);
    }
    diskBusyUntilNanos =
        Math.max(diskBusyUntilNanos, scheduler.now()) + random.between(1, 5) * MILLI;
    scheduler.at(
        diskBusyUntilNanos,
        () -> {
          if (replica == running) {
            worker.execute(List.of(work)).forEach(this::step);
          }
        });
  }

  /** The transport closes a link when its peer becomes known or unknown. */
  private void know(Set<Integer> peers) {
    for (Link link : links.values()) {
      if (known.contains(link.peer().id) != peers.contains(link.peer().id)) {
        scheduler.after(0, () -> disconnect(link.peer()));
      }
    }
    known = peers;
  }

  String describe() {
    return this + (replica == null ? " is down" : ": " + replica.whyNotServing());
  }

  @Override
  public String toString() {
    return "n" + id;
  }
}
