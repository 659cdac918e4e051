package io.quorate.server.sim;

import io.quorate.server.node.StorageWorker;
import io.quorate.server.replication.Effect;
import io.quorate.server.replication.EnsembleMember;
import io.quorate.server.replication.EntryKind;
import io.quorate.server.replication.EpochBoundary;
import io.quorate.server.replication.Input;
import io.quorate.server.replication.Membership;
import io.quorate.server.replication.Replica;
import io.quorate.server.replication.ReplicaConfig;
import io.quorate.server.replication.SnapshotMeta;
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

/** A server of {@link RefoundingPhase}: a replica and its storage, without a state or clients. */
final class ReplicaOnlyServer {
  private static final long MILLI = SimConfig.MILLI;

  /** One connection. Messages of an earlier one are lost. */
  private record Link(ReplicaOnlyServer peer, long delayNanos) {}

  private final RefoundingPhase story;
  private final Scheduler scheduler;
  private final int id;
  private final Xoshiro256 random;
  private final SimClock clock;
  private final TreeMap<Integer, Link> links = new TreeMap<>();
  private Set<Integer> known = Set.of();
  private SimDisk disk;
  private @Nullable Replica replica;
  private @Nullable StorageWorker worker;
  private long diskBusyUntilNanos;

  ReplicaOnlyServer(RefoundingPhase story, Scheduler scheduler, int id) {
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
        ReplicaConfig.defaults(id, listed)
            .withTimings(100 * MILLI, 350 * MILLI, 700 * MILLI)
            .withFoundingDelay(1_500 * MILLI);
    FileStorage storage = new FileStorage(disk, id, new StorageOptions(16 << 10, 1), text -> {});
    worker = new StorageWorker(storage, clock, event -> {});
    replica = new Replica(config, random);
    step(new Input.Start(worker.recover(null, random)));
    tick(replica);
  }

  void stop() {
    if (replica != null) {
      story.note(this, "stops");
      replica = null;
      disk.crash();
      List.copyOf(links.values()).forEach(link -> disconnect(link.peer()));
    }
  }

  private void tick(Replica running) {
    if (replica == running) {
      step(new Input.Tick());
      scheduler.after(random.between(30, 50) * MILLI, () -> tick(running));
    }
  }

  // --- network -----------------------------------------------------------------------------------

  /** Connects two running servers if one of them knows the other. */
  void connect(ReplicaOnlyServer other, long delayNanos) {
    boolean calls = known.contains(other.id) || other.known.contains(id);
    if (calls && replica != null && other.replica != null && !links.containsKey(other.id)) {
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
      deliver.entries().stream()
          .filter(entry -> entry.kind() == EntryKind.COMMANDS)
          .forEach(entry -> story.applied(this, running.clusterId(), entry));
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
