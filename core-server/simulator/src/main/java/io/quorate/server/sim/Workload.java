package io.quorate.server.sim;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.Identity;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.Credential;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.Protection;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WriteOp;
import io.quorate.data.internal.WriteOp.Move.Marker;
import io.quorate.data.internal.WriteOp.Move.Range;
import io.quorate.server.statemachine.TestMove;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Generates the calls of one client. It uses few znodes, so that clients conflict. Every create
 * carries a unique tag, so that checkers can find it in the history.
 */
final class Workload {
  /** Parent of the znodes that take unversioned sets only. */
  static final String COUNTERS = "/cnt";

  static final String REGISTERS = "/reg";
  static final String SEQUENCES = "/seq";
  static final String EPHEMERALS = "/eph";
  static final String LOCK = "/lock";
  static final String STORE = "/store";
  static final String SCRATCH = "/tmp";

  /** Children of this one have access control lists. */
  static final String GUARDED = "/acl";

  /** The children of this znode are deleted automatically. */
  static final String FLEETING = "/ttl";

  /** The path prefix of the containers among those children. */
  private static final String CONTAINERS = FLEETING + "/c";

  /** This subtree gets and loses its history and its protection. It also has attachments. */
  static final String KEPT = "/kept";

  /** These get stamped children, which move between them and other parents. */
  private static final String READY = "/rdy";

  private static final String TAKEN = "/tkn";

  private static final List<String> NAME_STARTS = List.of("", "0@", "1@", "k", "t");

  /** This znode has a quota for znodes and bytes. */
  static final String RATIONED = STORE + "/quo";

  private static final String QUOTA = "/zookeeper/quota" + RATIONED;
  static final String QUOTA_LIMITS = QUOTA + "/zookeeper_limits";

  /** The znode quota, including the root of the subtree. */
  static final int RATIONED_ZNODES_MAX = 4;

  private static final int SIBLINGS = 3;

  private static final Identity ALICE = Identity.digest("alice", "a");
  private static final Identity BOB = Identity.digest("bob", "b");

  /** All identities that the access control lists can contain. */
  static final List<Identity> IDENTITIES = List.of(Identity.ANYONE, ALICE, BOB);

  private final int client;
  private final Xoshiro256 random;
  private final int[] registerVersions = new int[SIBLINGS];
  private final List<String> sequenced = new ArrayList<>();
  private long number = 1;

  Workload(int client, Xoshiro256 random) {
    this.client = client;
    this.random = random;
  }

  /** The credentials that the client presents to every server: none, one or two. */
  List<Credential> credentials() {
    List<Credential> held = new ArrayList<>();
    for (String name : names()) {
      held.add(new Credential("digest", (name + ":" + name.charAt(0)).getBytes(US_ASCII)));
    }
    return held;
  }

  private List<String> names() {
    return switch (client % 4) {
      case 0 -> List.of("alice");
      case 1 -> List.of("bob");
      case 2 -> List.of("alice", "bob");
      default -> List.of();
    };
  }

  /** The identities that servers must derive from those credentials. */
  List<Identity> identities() {
    List<Identity> identities = new ArrayList<>();
    identities.add(new Identity(Identity.IP, ClientNetwork.HOST));
    for (String name : names()) {
      identities.add(name.equals("alice") ? ALICE : BOB);
    }
    return identities;
  }

  /** The parent znodes that the workload needs, in order of creation. */
  static List<String> foundation() {
    List<String> paths = new ArrayList<>();
    for (String parent :
        List.of(
            COUNTERS,
            REGISTERS,
            SEQUENCES,
            EPHEMERALS,
            LOCK,
            STORE,
            SCRATCH,
            GUARDED,
            FLEETING,
            KEPT,
            READY,
            TAKEN,
            RATIONED,
            "/zookeeper/quota" + STORE,
            QUOTA,
            QUOTA_LIMITS)) {
      paths.add(parent);
      if (parent.equals(COUNTERS) || parent.equals(REGISTERS)) {
        for (int i = 0; i < SIBLINGS; i++) {
          paths.add(parent + "/" + i);
        }
      }
    }
    return paths;
  }

  /** Returns the call that creates one of these parent znodes. */
  ClientCall found(String path) {
    byte[] data = path.equals(QUOTA_LIMITS) ? quotaText() : tag();
    return write(new WriteOp.Create(path, data, CreateMode.PERSISTENT));
  }

  static byte[] quotaText() {
    return ("countHardLimit=" + RATIONED_ZNODES_MAX + ",byteHardLimit=40").getBytes(US_ASCII);
  }

  /**
   * Returns a write that saves a znode from a sweep that is already proposed. It sets data, extends
   * the lifetime, adds a child, or adds and deletes a child.
   */
  ClientCall race(String path) {
    long soon = random.between(100, 2_500);
    WriteOp.Create child =
        new WriteOp.Create(path + "/k", tag(), CreateMode.PERSISTENT_TTL, Acl.OPEN, soon, 0);
    return write(
        switch (random.below(4)) {
          case 0 -> new WriteOp.SetData(path, tag(), WriteOp.ANY_VERSION);
          case 1 -> child;
          case 2 -> path.startsWith(CONTAINERS) ? child : new WriteOp.SetExpiry(path, soon);
          default ->
              new WriteOp.Multi(
                  List.of(child, new WriteOp.Delete(child.path(), WriteOp.ANY_VERSION)));
        });
  }

  /** Returns a call that makes a container due at once, by adding and deleting a child. */
  ClientCall emptiedContainer() {
    String path = CONTAINERS + random.below(SIBLINGS);
    WriteOp child = new WriteOp.Create(path + "/k", tag(), CreateMode.PERSISTENT);
    return write(
        new WriteOp.Multi(
            List.of(
                new WriteOp.Create(path, tag(), CreateMode.CONTAINER),
                child,
                new WriteOp.Delete(path + "/k", WriteOp.ANY_VERSION))));
  }

  /** Returns a random call, other than a call of the lock. */
  ClientCall next() {
    if (random.chance(1, 4)) {
      return random.chance(1, 3) ? readGuarded() : special();
    }
    if (random.chance(1, 7)) {
      return write(movingWrite());
    }
    int choice = random.below(100);
    if (choice < 12) {
      return write(new WriteOp.Create(SEQUENCES + "/s-", tag(), CreateMode.PERSISTENT_SEQUENTIAL));
    } else if (choice < 18) {
      return write(
          new WriteOp.Create(
              EPHEMERALS + "/c" + client + "-" + random.below(SIBLINGS),
              tag(),
              CreateMode.EPHEMERAL));
    } else if (choice < 23) {
      return write(new WriteOp.Create(EPHEMERALS + "/e-", tag(), CreateMode.EPHEMERAL_SEQUENTIAL));
    } else if (choice < 29) {
      return write(
          new WriteOp.Create(
              SCRATCH + "/t" + random.below(SIBLINGS), tag(), CreateMode.PERSISTENT));
    } else if (choice < 34) {
      return write(
          new WriteOp.Delete(
              random.chance(1, 8) ? SCRATCH : SCRATCH + "/t" + random.below(SIBLINGS),
              random.chance(1, 2) ? WriteOp.ANY_VERSION : random.below(2)));
    } else if (choice < 46) {
      return write(
          sometimesRecorded(
              new WriteOp.SetData(
                  COUNTERS + "/" + random.below(SIBLINGS), tag(), WriteOp.ANY_VERSION)));
    } else if (choice < 54) {
      int which = random.below(SIBLINGS);
      ClientCall call =
          write(new WriteOp.SetData(REGISTERS + "/" + which, tag(), registerVersions[which]));
      call.then = () -> learnVersion(which, call.result);
      return call;
    } else if (choice < 62) {
      return write(multi());
    } else if (choice < 66 && !sequenced.isEmpty()) {
      return write(
          new WriteOp.Delete(
              sequenced.remove(random.below(sequenced.size())), WriteOp.ANY_VERSION));
    } else if (choice < 95) {
      return read();
    } else {
      return sync();
    }
  }

  /** Lets every fourth write turn its history on. Some of them also purge the history. */
  private WriteOp sometimesRecorded(WriteOp set) {
    if (number % 4 != 0) {
      return set;
    }
    WriteOp keep = new WriteOp.KeepHistory(set.path(), 0, -1, -1);
    return new WriteOp.Multi(
        number % 16 == 0
            ? List.of(keep, set, new WriteOp.PurgeHistory(set.path()))
            : List.of(keep, set));
  }

  /** A linearizable read of something that {@link #change} changes. */
  ClientCall probe() {
    return read(new ReadOp.Get(COUNTERS + "/" + random.below(SIBLINGS)), true, false);
  }

  ClientCall change() {
    return write(
        new WriteOp.SetData(COUNTERS + "/" + random.below(SIBLINGS), tag(), WriteOp.ANY_VERSION));
  }

  /** Returns a write to a znode that has an access control list, a lifetime or a quota. */
  private ClientCall special() {
    if (random.chance(1, 6)) {
      return write(random.chance(2, 3) ? deepWrite() : hiddenWrite());
    }
    return write(
        switch (random.below(7)) {
          case 0, 1 -> guardedWrite();
          case 2, 3 -> fleetingWrite();
          case 4, 5 -> random.chance(1, 3) ? attachmentWrite() : keptWrite();
          default -> rationedWrite();
        });
  }

  /** Returns a write with the operations of version 2. */
  private WriteOp movingWrite() {
    String done = TAKEN + "/done";
    return switch (random.below(8)) {
      case 0, 1 -> stamped();
      case 2 ->
          new WriteOp.Multi(
              List.of(
                  stamped(),
                  stamped(),
                  new WriteOp.CheckSize(READY, random.below(8), random.below(60))));
      case 3 ->
          new WriteOp.Multi(
              List.of(
                  TestMove.of(random.chance(1, 2) ? READY : RATIONED, TAKEN)
                      .rename(99, "done")
                      .build(),
                  new WriteOp.Delete(done, WriteOp.ANY_VERSION)));
      case 4 -> new WriteOp.Multi(List.of(move(), move()));
      default -> move();
    };
  }

  private WriteOp stamped() {
    long after = random.chance(1, 2) ? 0 : random.between(1, 2_000);
    return new WriteOp.CreateStamped(
        READY + "/" + random.below(2) + "@{time}-{serial}", tag(), after, 0);
  }

  private WriteOp move() {
    boolean isUsual = random.chance(1, 2);
    TestMove move =
        TestMove.of(isUsual ? READY : parentOfMoved(), isUsual ? TAKEN : parentOfMoved());
    if (random.chance(1, 2)) {
      move.ranges(range(), range(), range());
    }
    if (random.chance(1, 3)) {
      move.rename(1, "1").dueAfter(random.between(0, 1_000));
    }
    if (random.chance(1, 3)) {
      move.marker(Marker.values()[1 + random.below(4)], SCRATCH + "/t" + random.below(SIBLINGS));
    }
    if (random.chance(1, 2)) {
      move.onlyDue();
    }
    return (random.chance(1, 2) ? move.withData() : move).limit(random.below(4)).build();
  }

  private String parentOfMoved() {
    List<String> parents = List.of(READY, TAKEN, TAKEN, SCRATCH, GUARDED, KEPT, RATIONED, FLEETING);
    return parents.get(random.below(parents.size()));
  }

  private Range range() {
    return new Range(
        NAME_STARTS.get(random.below(NAME_STARTS.size())), random.chance(1, 4) ? "1" : "");
  }

  /** Returns a change of the history or the protection, or a write that they may cover. */
  private WriteOp keptWrite() {
    String path = KEPT + "/k" + random.below(SIBLINGS);
    String rule = Protection.pathOf(random.chance(1, 2) ? KEPT : path);
    byte[] kinds =
        new Protection(random.chance(1, 2), List.of("good"), new String(tag(), US_ASCII)).encode();
    WriteOp write =
        switch (random.below(4)) {
          case 0, 1 -> new WriteOp.Create(path, tag(), CreateMode.PERSISTENT);
          case 2 -> new WriteOp.SetData(path, tag(), WriteOp.ANY_VERSION);
          default -> new WriteOp.Delete(path, WriteOp.ANY_VERSION);
        };
    WriteOp label = new WriteOp.Label(KEPT, random.chance(2, 3) ? "good" : "other", "why");
    return switch (random.below(10)) {
      case 0, 1 -> new WriteOp.Create(rule, kinds, CreateMode.PERSISTENT);
      case 2 -> new WriteOp.Delete(rule, WriteOp.ANY_VERSION);
      case 3 -> new WriteOp.StartHistory(KEPT);
      case 4 -> new WriteOp.Multi(List.of(label, write));
      case 5, 6 ->
          new WriteOp.Multi(List.of(label, new WriteOp.KeepHistory(path, 0, -1, -1), write));
      default -> write;
    };
  }

  /** Returns a write of an attachment, whose subject may be missing or closed. */
  private WriteOp attachmentWrite() {
    Attachments.Permission needed = Attachments.Permission.values()[random.below(3)];
    String path =
        new Attachments(needed, "notes").entry(random.chance(1, 2) ? KEPT : guarded(), "n");
    boolean lasts = needed != Attachments.Permission.READ && random.chance(1, 2);
    return switch (random.below(4)) {
      case 0, 1 ->
          new WriteOp.Create(path, tag(), lasts ? CreateMode.PERSISTENT : CreateMode.EPHEMERAL);
      case 2 -> new WriteOp.SetData(path, tag(), WriteOp.ANY_VERSION);
      default -> new WriteOp.Delete(path, WriteOp.ANY_VERSION);
    };
  }

  /** Returns a create whose parents may be missing, or a delete that leaves them empty. */
  private WriteOp deepWrite() {
    String top =
        switch (random.below(3)) {
          case 0 -> guarded();
          case 1 -> RATIONED;
          default -> FLEETING + "/d" + random.below(SIBLINGS);
        };
    String path = top + "/p/k";
    if (random.chance(1, 3)) {
      return new WriteOp.Delete(path, WriteOp.ANY_VERSION);
    }
    WriteOp create =
        new WriteOp.Create(path, tag(), CreateMode.EPHEMERAL).withParents(1 + random.below(3));
    return random.chance(1, 2)
        ? create
        : new WriteOp.Multi(List.of(create, new WriteOp.Delete(path, random.below(2))));
  }

  /** Returns a transaction whose event reaches clients that may not read its result. */
  private WriteOp hiddenWrite() {
    String path = guarded();
    return new WriteOp.Multi(
        List.of(
            new WriteOp.Create(path, tag(), CreateMode.EPHEMERAL, Acl.OPEN, 0, 0),
            new WriteOp.SetAcl(path, List.of(new Acl(Acl.ALL, ALICE)), WriteOp.ANY_VERSION)));
  }

  private String guarded() {
    String path = GUARDED + "/a" + random.below(SIBLINGS);
    return random.chance(1, 4) ? path + "/b" : path;
  }

  /** Returns a valid or an invalid list. Some lists lock out the client that sets them. */
  private List<Acl> acl() {
    return switch (random.below(8)) {
      case 0 -> Acl.OPEN;
      case 1 -> Acl.READ_ONLY;
      case 2 -> Acl.CREATOR_ALL; // invalid for an anonymous client
      case 3 -> List.of(new Acl(Acl.ALL, ALICE));
      case 4 -> List.of(new Acl(Acl.ALL, BOB), new Acl(Acl.READ, Identity.ANYONE));
      case 5 -> List.of(new Acl(Acl.READ | Acl.WRITE, ALICE), new Acl(Acl.ADMIN, BOB));
      case 6 -> List.of(new Acl(Acl.ALL, ALICE), new Acl(Acl.ALL, ALICE));
      default -> List.of(new Acl(Acl.ALL, new Identity("sms", "alice"))); // no such scheme
    };
  }

  private WriteOp guardedWrite() {
    String path = guarded();
    return switch (random.below(9)) {
      case 0, 1, 2 -> new WriteOp.Create(path, tag(), CreateMode.PERSISTENT, acl(), 0, 0);
      case 3, 4 ->
          new WriteOp.SetAcl(
              path, acl(), random.chance(1, 2) ? WriteOp.ANY_VERSION : random.below(3));
      case 5 -> new WriteOp.SetData(path, tag(), WriteOp.ANY_VERSION);
      case 6, 7 -> new WriteOp.Delete(path, WriteOp.ANY_VERSION);
      default -> new WriteOp.CheckVersion(path, 0);
    };
  }

  private ClientCall readGuarded() {
    ReadOp op = guardedRead();
    boolean leavesWatch =
        op instanceof ReadOp.Get || op instanceof ReadOp.Exists || op instanceof ReadOp.Children;
    return read(op, random.chance(1, 3), leavesWatch && number % 2 == 0);
  }

  private ReadOp guardedRead() {
    String path = guarded();
    return switch (random.below(9)) {
      case 0 -> new ReadOp.Get(path);
      case 1 -> new ReadOp.Exists(path);
      case 2, 3 -> new ReadOp.GetAcl(path);
      case 4 -> new ReadOp.Children(random.chance(1, 2) ? GUARDED : path, "", 10);
      case 5 -> new ReadOp.SubtreeCount(random.chance(1, 2) ? GUARDED : SEQUENCES);
      case 6 ->
          new ReadOp.Ephemerals(
              random.chance(1, 2) ? "" : EPHEMERALS,
              random.chance(1, 2) ? "" : EPHEMERALS + "/e-",
              (int) random.between(1, 5));
      case 7 ->
          new ReadOp.Children(
              random.chance(1, 2) ? SEQUENCES : FLEETING, "s-00000000", (int) random.between(1, 4));
      default -> new ReadOp.WhoAmI();
    };
  }

  private WriteOp fleetingWrite() {
    int which = random.below(SIBLINGS);
    long soon = random.between(100, 2_500);
    String container = CONTAINERS + which;
    return switch (random.below(11)) {
      case 0, 1 ->
          new WriteOp.Create(
              FLEETING + "/t" + which, tag(), CreateMode.PERSISTENT_TTL, Acl.OPEN, soon, 0);
      case 2 ->
          new WriteOp.Create(
              FLEETING + "/s-", tag(), CreateMode.PERSISTENT_SEQUENTIAL_TTL, Acl.OPEN, soon, 0);
      case 3 ->
          new WriteOp.Create(
              FLEETING + "/x" + which, tag(), CreateMode.PERSISTENT, Acl.OPEN, 0, soon);
      case 4 -> new WriteOp.SetExpiry(FLEETING + "/x" + which, random.chance(1, 4) ? 0 : soon);
      case 5 -> new WriteOp.SetData(FLEETING + "/t" + which, tag(), WriteOp.ANY_VERSION);
      case 6, 7 -> new WriteOp.Create(container, tag(), CreateMode.CONTAINER);
      case 8 ->
          new WriteOp.Create(
              FLEETING + "/i" + soon % 8, tag(), CreateMode.EPHEMERAL_TTL, Acl.OPEN, soon, 0);
      case 9 ->
          new WriteOp.Create(
              container + "/k",
              tag(),
              random.chance(1, 2) ? CreateMode.EPHEMERAL : CreateMode.PERSISTENT_TTL,
              Acl.OPEN,
              random.chance(1, 2) ? soon : 0, // only one of the two may be set
              0);
      default -> new WriteOp.Delete(container + "/k", WriteOp.ANY_VERSION);
    };
  }

  private WriteOp rationedWrite() {
    String path = RATIONED + "/q" + random.below(6);
    return switch (random.below(4)) {
      case 0, 1 -> new WriteOp.Create(path, tag(), CreateMode.PERSISTENT);
      case 2 -> new WriteOp.Delete(path, WriteOp.ANY_VERSION);
      default -> new WriteOp.SetData(RATIONED, new byte[random.below(40)], WriteOp.ANY_VERSION);
    };
  }

  private WriteOp multi() {
    List<WriteOp> ops = new ArrayList<>();
    int count = (int) random.between(1, 4);
    for (int i = 0; i < count; i++) {
      int which = random.below(SIBLINGS);
      if (random.chance(1, 4)) {
        ops.add(
            switch (random.below(4)) {
              case 0 -> new WriteOp.Read(guardedRead());
              case 1 -> new WriteOp.Read(new ReadOp.Get(REGISTERS + "/" + which));
              case 2 -> guardedWrite();
              default -> fleetingWrite();
            });
        continue;
      }
      switch (random.below(7)) {
        case 0 ->
            ops.add(new WriteOp.CheckVersion(REGISTERS + "/" + which, registerVersions[which]));
        case 1 -> ops.add(new WriteOp.SetData(REGISTERS + "/" + which, tag(), WriteOp.ANY_VERSION));
        case 2 -> ops.add(new WriteOp.Create(SCRATCH + "/t" + which, tag(), CreateMode.PERSISTENT));
        case 3 -> ops.add(new WriteOp.Delete(SCRATCH + "/t" + which, WriteOp.ANY_VERSION));
        case 4 ->
            ops.add(new WriteOp.Create(EPHEMERALS + "/m-", tag(), CreateMode.EPHEMERAL_SEQUENTIAL));
        case 5 -> ops.add(new WriteOp.CheckCzxid(REGISTERS + "/" + which, random.between(1, 9)));
        default -> ops.add(new WriteOp.SetData(STORE, tag(), WriteOp.ANY_VERSION));
      }
    }
    return new WriteOp.Multi(ops);
  }

  private ClientCall read() {
    boolean linearizable = random.chance(1, 3);
    boolean watch = random.chance(2, 5);
    int which = random.below(SIBLINGS);
    ReadOp op =
        switch (random.below(8)) {
          case 7 -> new ReadOp.Children(random.chance(1, 2) ? READY : TAKEN, "", 1);
          case 0 -> new ReadOp.Get(COUNTERS + "/" + which);
          case 1 -> new ReadOp.Get(REGISTERS + "/" + which);
          case 2 -> new ReadOp.Exists(SCRATCH + "/t" + which);
          case 3 -> new ReadOp.Children(EPHEMERALS, "", (int) random.between(2, 100));
          case 4 -> new ReadOp.Children(SCRATCH, "", 100);
          case 5 -> new ReadOp.Get(SCRATCH + "/t" + which);
          default -> new ReadOp.Exists(EPHEMERALS + "/c" + client + "-" + which);
        };
    ClientCall call = read(op, linearizable, watch);
    if (op instanceof ReadOp.Get && op.path().startsWith(REGISTERS)) {
      call.then = () -> learnVersion(which, call.result);
    }
    return call;
  }

  private void learnVersion(int which, @Nullable OpResult result) {
    if (result instanceof OpResult.Data data) {
      registerVersions[which] = data.stat().version();
    } else if (result instanceof OpResult.Changed set) {
      registerVersions[which] = set.stat().version();
    }
  }

  ClientCall write(WriteOp op) {
    ClientCall call = ClientCall.write(client, number++, op);
    if (op instanceof WriteOp.Create create && create.path().startsWith(SEQUENCES + "/")) {
      call.then =
          () -> {
            if (call.result instanceof OpResult.Created created) {
              sequenced.add(created.path());
            }
          };
    }
    return call;
  }

  ClientCall read(ReadOp op, boolean linearizable, boolean watch) {
    return ClientCall.read(client, number++, op, linearizable, watch);
  }

  /** Returns a path for a persistent watch. */
  String watched(boolean recursive) {
    if (recursive && random.chance(1, 6)) {
      return "/";
    }
    return switch (random.below(9)) {
      case 7 -> READY;
      case 8 -> TAKEN;
      case 0 -> COUNTERS;
      case 1 -> COUNTERS + "/" + random.below(SIBLINGS);
      case 2 -> SCRATCH;
      case 3 -> SCRATCH + "/t" + random.below(SIBLINGS);
      case 4 -> EPHEMERALS;
      case 5 -> FLEETING;
      default -> guarded();
    };
  }

  ClientCall addWatch() {
    return ClientCall.addWatch(client, number++);
  }

  ClientCall sync() {
    return ClientCall.sync(client, number++);
  }

  ClientCall close() {
    return ClientCall.close(client, number++);
  }

  /** Returns unique data that identifies this client and its next call. */
  byte[] tag() {
    return ("c" + client + ":" + tags++).getBytes(StandardCharsets.UTF_8);
  }

  private long tags;
}
