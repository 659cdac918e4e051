package io.quorate.server.adversary;

import static io.quorate.server.adversary.Arena.ROOT;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.Identity;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WatchKind;
import io.quorate.data.internal.WriteOp;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.server.adversary.Attacker.Protocol;
import io.quorate.server.process.ServerProcesses;
import io.quorate.server.zookeeper.protocol.OpCode;
import io.quorate.server.zookeeper.protocol.ZooKeeperRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** All attacks. Most of them exist once for each binary protocol. */
final class Attacks {
  private static final String TARGET = ROOT + "/t";
  private static final String LONG = ROOT + "/" + "n".repeat(60_000);
  private static final byte[] LARGE = new byte[Requests.FRAME_BYTES];

  record Attack(String name, Consumer<Arena> script) {
    @Override
    public String toString() {
      return name;
    }
  }

  private final List<Attack> all = new ArrayList<>();

  private Attacks() {}

  static List<Attack> all() {
    Attacks attacks = new Attacks();
    attacks.addOperations();
    attacks.addHoards();
    attacks.addFloods();
    attacks.addWatchers();
    attacks.addTakeovers();
    attacks.all.addAll(HttpAttacks.all());
    return attacks.all;
  }

  private void add(String name, BiConsumer<Arena, Protocol> script) {
    for (Protocol protocol : Protocol.values()) {
      all.add(new Attack(name + ", " + protocol, arena -> script.accept(arena, protocol)));
    }
  }

  // --- every operation, alone and in a multi -----------------------------------------------------

  private void addOperations() {
    add(
        "each field at its limit",
        (arena, protocol) -> {
          Attacker attacker = arena.connect(protocol);
          for (Requests.Named usual : Requests.usual(protocol, TARGET)) {
            attacker.send(List.of(create(TARGET)));
            for (Requests.Named each : Requests.withFieldsAtLimits(usual, TARGET)) {
              strike(arena, attacker, each, arena.isFull ? 4_096 : 16);
            }
          }
        });
    addTarget("large data", (arena, owner) -> prepare(owner, TARGET, LARGE, Acl.OPEN));
    addTarget("a large ACL", (arena, owner) -> prepare(owner, TARGET, null, Requests.largeAcl(0)));
    addTarget("a long name", (arena, owner) -> prepare(owner, LONG, null, Acl.OPEN));
    addTarget(
        "many children",
        (arena, owner) -> {
          prepare(owner, TARGET, null, Acl.OPEN);
          require(owner, List.of(multi(2_048, i -> create(TARGET + "/" + i + "n".repeat(200)))));
          return TARGET;
        });
    addTarget("a deep path, a deep quota and a recursive watch", Attacks::prepareDeepPath);
  }

  /** Sends every operation to a znode that is at a limit, with many identities. */
  private void addTarget(String name, BiFunction<Arena, Attacker, String> target) {
    add(
        "each operation on " + name,
        (arena, protocol) -> {
          Attacker owner = arena.connect(Protocol.NATIVE);
          String path = target.apply(arena, owner);
          List<Requests.Named> ops = new ArrayList<>(Requests.usual(protocol, path));
          // These would change the target, or lose the identities. So they come last.
          ops.sort(
              Comparator.comparing(op -> op.name().matches("(?i)set_?(acl|data)|delete|move")));
          ops.sort(Comparator.comparing(op -> op.name().matches("(?i)set_?acl")));
          Attacker attacker = arena.connect(protocol);
          for (Requests.Named each : ops) {
            owner.send(List.of()); // keeps its session and its watch
            logIn(attacker);
            strike(arena, attacker, each, arena.isFull ? Integer.MAX_VALUE : 1_024);
          }
        });
  }

  private static void strike(Arena arena, Attacker attacker, Requests.Named named, int countMax) {
    Object multi = attacker.repeated(named.op(), countMax);
    if (multi instanceof ZooKeeperRequest.MultiRead && !arena.isFull) {
      // These are separate reads, between which other clients have their turns.
      multi = attacker.repeated(named.op(), 32);
    }
    if (multi != null) {
      strike(arena, "multi of " + named.name(), attacker, multi);
    }
    strike(arena, named.name(), attacker, named.op());
  }

  private static void strike(Arena arena, String name, Attacker attacker, Object op) {
    arena.strike(name, () -> attacker.send(List.of(op)).bytes());
  }

  private static String prepareDeepPath(Arena arena, Attacker owner) {
    int depth = arena.isFull ? 4_000 : 400;
    String name = arena.isFull ? "/d" : "/" + "d".repeat(20);
    for (String root : List.of(ROOT, Arena.QUOTA_ROOT)) {
      owner.send(List.of(create(root)));
      for (int from = 1; from <= depth; from += 100) {
        int first = from;
        require(owner, List.of(multi(100, i -> create(root + name.repeat(first + i)))));
      }
    }
    String limits = Arena.QUOTA_ROOT + name.repeat(depth) + "/zookeeper_limits";
    prepare(owner, limits, "count=1000000".getBytes(UTF_8), Acl.OPEN);
    require(owner, List.of(watch(1, ROOT + "/elsewhere")));
    return ROOT + name.repeat(depth);
  }

  private static void logIn(Attacker attacker) {
    attacker.send(
        many(
            200,
            i ->
                new ClientMessage.Auth(
                    1, Identity.DIGEST, ("user" + i + "u".repeat(30) + ":p").getBytes(UTF_8))));
  }

  // --- state that fills the memory, and its end --------------------------------------------------

  private void addHoards() {
    all.add(
        new Attack(
            "a listing of long names",
            arena -> {
              Attacker attacker = arena.connect(Protocol.ZOOKEEPER);
              for (int i = 0; i < arena.budgetBytes / 170_000; i++) {
                prepare(attacker, ROOT + "/" + i + "n".repeat(60_000), null, Acl.OPEN);
              }
              strike(
                  arena,
                  "getChildren",
                  attacker,
                  new ZooKeeperRequest.Read(OpCode.GET_CHILDREN, ROOT, false));
            }));
    addHoard(
        "ephemerals with large ACLs",
        i -> create(ROOT + "/" + i, CreateMode.EPHEMERAL, Requests.largeAcl(i)));
    addHoard("ephemerals below a long name", i -> create(LONG + "/" + i, CreateMode.EPHEMERAL));
    addHoard("containers below a long name", i -> create(LONG + "/" + i, CreateMode.CONTAINER));
    addHoard(
        "times to live below a long name",
        i ->
            new WriteOp.Create(
                LONG + "/" + i, null, CreateMode.PERSISTENT_TTL, Acl.OPEN, 3_600_000, 0));
    addHoard(
        "quotas below a long name",
        i -> {
          String parent = "/zookeeper/quota" + LONG + "/" + i;
          return new WriteOp.Multi(List.of(create(parent), create(parent + "/zookeeper_limits")));
        });
    addHoard("watches on long paths", i -> new ReadOp.Exists(LONG + "/" + i));
    add(
        "a sweep and a multi that delete large ACLs",
        (arena, protocol) -> {
          Attacker attacker = arena.connect(protocol);
          int count = (int) (arena.budgetBytes / 200_000);
          attacker.send(List.of(create(TARGET)));
          for (int i = 0; i < count; i++) {
            List<Acl> acl = Requests.largeAcl(i);
            require(
                attacker,
                List.of(
                    create(ROOT + "/" + i, CreateMode.PERSISTENT, acl),
                    create(TARGET + "/" + i, CreateMode.CONTAINER, acl),
                    create(TARGET + "/" + i + "/child")));
          }
          arena.checkHeapDuring(
              "multi", () -> require(attacker, List.of(multi(count, i -> delete(ROOT + "/" + i)))));
          arena.checkHeapDuring(
              "sweep",
              () -> {
                require(attacker, many(count, i -> delete(TARGET + "/" + i + "/child")));
                ServerProcesses.await(
                    "the sweep", () -> attacker.send(List.of(delete(TARGET))).failed() == 0);
              });
        });
  }

  /** Repeats an operation until the server refuses it, and then ends the session. */
  private void addHoard(String name, IntFunction<Object> op) {
    add(
        name,
        (arena, protocol) -> {
          Attacker attacker = arena.connect(protocol);
          require(
              attacker,
              List.of(create(LONG), create(Arena.QUOTA_ROOT), create("/zookeeper/quota" + LONG)));
          long sent = 0;
          for (int i = 0; sent < 2 * arena.budgetBytes; i++) {
            Attacker.Outcome outcome = attacker.send(List.of(op.apply(i)));
            sent += outcome.bytes();
            if (outcome.failed() > 0) {
              break;
            }
          }
          if (sent < arena.budgetBytes / 8) {
            throw new IllegalStateException("The server has refused after " + sent + " bytes.");
          }
          arena.checkHeap("when full");
          long bytes = sent;
          arena.checkHeapDuring(
              "the end of the session",
              () ->
                  arena.strike(
                      "the end of the session",
                      () -> {
                        attacker.close();
                        return bytes / 100; // no more work than a few copies of the state
                      }));
        });
  }

  // --- small requests with large effects, from several sessions at once --------------------------

  private void addFloods() {
    addFlood(
        "inherited ACLs",
        1_000,
        new WriteOp.Create(TARGET + "/c", null, CreateMode.EPHEMERAL_SEQUENTIAL));
    WriteOp forCreator = create(ROOT + "/c", CreateMode.EPHEMERAL_SEQUENTIAL, Acl.CREATOR_ALL);
    addFlood("ACLs of the creator", 1_000, forCreator);
    addFlood("multis with ACLs of the creator", 4, multi(4_096, i -> forCreator));
    addFlood("multis that rewrite a large ACL", 20, multi(500, i -> set(TARGET)));
    all.add(
        new Attack(
            "a flood of answers that nobody confirms",
            arena -> {
              WriteOp get = new WriteOp.Read(new ReadOp.Get(TARGET));
              prepare(arena.connect(Protocol.NATIVE), TARGET, LARGE, Acl.OPEN);
              int sessions = (int) (arena.budgetBytes / (3L * LARGE.length));
              flood(arena, Protocol.NATIVE, sessions, Collections.nCopies(7, multi(1, i -> get)));
            }));
    all.add(
        new Attack(
            "a flood of changes that copy large data",
            arena -> {
              WriteOp renewal = new WriteOp.SetExpiry(TARGET, 3_600_000);
              prepare(arena.connect(Protocol.NATIVE), TARGET, LARGE, Acl.OPEN);
              int count = arena.isFull ? 1_000 : 10;
              flood(arena, Protocol.NATIVE, 4, Collections.nCopies(count, renewal));
            }));
    all.add(new Attack("a crowd with one expensive write each", Attacks::crowd));
  }

  /** All connections go to one server. A large write waits behind each expensive one. */
  private static void crowd(Arena arena) {
    Attacker owner = arena.connect(Protocol.NATIVE);
    byte[] data = new byte[1_000_000];
    prepare(owner, TARGET, data, Acl.OPEN);
    int port = arena.port();
    List<Attacker> crowd = many(arena.isFull ? 400 : 6, i -> new Attacker(Protocol.NATIVE, port));
    try {
      crowd.forEach(each -> each.send(List.of()));
      WriteOp renewals = multi(16, i -> new WriteOp.SetExpiry(TARGET, 0));
      crowd.forEach(each -> each.sendOnly(List.of(renewals), 0));
      crowd.forEach(each -> each.sendOnly(List.of(new WriteOp.SetData(TARGET, data, -1)), 0));
    } finally {
      crowd.forEach(Attacker::drop);
    }
    require(arena.connect(Protocol.NATIVE), List.of(new WriteOp.SetExpiry(TARGET, 0)));
  }

  private void addFlood(String name, int count, WriteOp op) {
    add(
        "a flood of " + name,
        (arena, protocol) -> {
          prepare(arena.connect(Protocol.NATIVE), TARGET, null, Requests.largeAcl(0));
          flood(arena, protocol, arena.isFull ? 8 : 3, Collections.nCopies(count, op));
        });
  }

  private static void flood(Arena arena, Protocol protocol, int sessions, List<WriteOp> ops) {
    List<Attacker> attackers = many(sessions, i -> arena.connect(protocol));
    attackers.forEach(Attacks::logIn);
    attackers.stream()
        .map(
            each ->
                CompletableFuture.runAsync(() -> each.send(ops), task -> new Thread(task).start()))
        .toList()
        .forEach(CompletableFuture::join);
    arena.checkHeap("after the flood");
  }

  // --- many watches and many changes -------------------------------------------------------------

  private void addWatchers() {
    add(
        "resumed watches on deep paths",
        (arena, protocol) -> {
          List<String> paths = many(100, i -> "/" + i + "/a".repeat(4_000));
          List<String> none = List.of();
          Object resume =
              protocol == Protocol.ZOOKEEPER
                  ? new ZooKeeperRequest.SetWatches(
                      OpCode.SET_WATCHES2, 0, none, none, none, none, paths)
                  : new ClientMessage.ResumeWatches(
                      1,
                      0,
                      many(
                          100,
                          i ->
                              new ClientMessage.Registration(
                                  i + 1, paths.get(i), WatchKind.PERSISTENT_RECURSIVE)));
          for (int i = 0; i < 3; i++) {
            arena.connect(protocol).send(List.of(resume));
          }
          arena.checkHeap("after the resumption");
        });
    addWatchers("on a long path", LONG, Acl.OPEN, 200, 15);
    addWatchers("on a large ACL", TARGET, Requests.largeAcl(0), 5_000, 100);
    addWatchers(
        "that may not read", TARGET, List.of(new Acl(Acl.WRITE, Identity.ANYONE)), 5_000, 4_096);
    addWatchers("on a short path", TARGET, Acl.OPEN, 5_000, 4_096);
  }

  private void addWatchers(String name, String path, List<Acl> acl, int watches, int changes) {
    add(
        "many watches " + name,
        (arena, protocol) -> {
          Attacker writer = arena.connect(protocol);
          prepare(writer, path, null, acl);
          Attacker watcher = arena.connect(Protocol.NATIVE); // can watch one path many times
          require(watcher, many(watches, i -> watch(i + 1, ROOT)));
          strike(arena, "multi of setData", writer, multi(changes, i -> set(path)));
        });
  }

  // --- the subtrees of others --------------------------------------------------------------------

  private void addTakeovers() {
    add("a takeover of the ancestors of a protected znode", Attacks::takeOverAncestors);
    add(
        "a flood of hard limits on a large subtree",
        (arena, protocol) -> {
          Attacker attacker = arena.connect(protocol);
          require(
              attacker,
              List.of(create(TARGET), create(Arena.QUOTA_ROOT), create(Arena.QUOTA_ROOT + "/t")));
          for (int i = 0; i < (arena.isFull ? 12 : 1); i++) {
            String prefix = TARGET + "/" + i + "-";
            require(attacker, List.of(multi(1_000, n -> create(prefix + n))));
          }
          byte[] limit = "countHardLimit=1000000".getBytes(UTF_8);
          String path = prepare(attacker, limitsOf(TARGET), limit, Acl.OPEN);
          WriteOp set = new WriteOp.SetData(path, limit, WriteOp.ANY_VERSION);
          require(attacker, many(arena.isFull ? 1_000 : 10, i -> set));
        });
  }

  private static void takeOverAncestors(Arena arena, Protocol protocol) {
    Attacker owner = arena.connect(Protocol.NATIVE);
    require(owner, List.of(digestOf("owner")));
    Acl ofOwner = new Acl(Acl.ALL, Identity.digest("owner", "secret"));
    prepare(owner, TARGET, null, List.of(ofOwner, new Acl(Acl.READ | Acl.DELETE, Identity.ANYONE)));
    Attacker stranger = arena.connect(protocol);
    require(stranger, List.of(digestOf("stranger"), create(Arena.QUOTA_ROOT)));
    // The bystanders still create their znodes right below the root.
    List<Acl> taken =
        List.of(
            new Acl(Acl.ALL, Identity.digest("stranger", "secret")),
            new Acl(Acl.ALL & ~Acl.ADMIN, Identity.ANYONE));
    for (String ancestor : List.of("/", ROOT)) {
      require(stranger, List.of(new WriteOp.SetAcl(ancestor, taken, WriteOp.ANY_VERSION)));
      stranger.send(
          List.of(
              new WriteOp.Create(
                  limitsOf(ancestor), "countHardLimit=1".getBytes(UTF_8), CreateMode.EPHEMERAL)));
      int failed =
          owner.send(List.of(create(TARGET + "/n", CreateMode.EPHEMERAL_SEQUENTIAL))).failed();
      require(stranger, List.of(new WriteOp.SetAcl(ancestor, Acl.OPEN, WriteOp.ANY_VERSION)));
      if (failed > 0) {
        throw new AssertionError("A limit on " + ancestor + " has stopped the owner of " + TARGET);
      }
    }
  }

  private static ClientMessage digestOf(String user) {
    return new ClientMessage.Auth(1, Identity.DIGEST, (user + ":secret").getBytes(UTF_8));
  }

  private static String limitsOf(String path) {
    return "/zookeeper/quota" + (path.equals("/") ? "" : path) + "/zookeeper_limits";
  }

  // --- operations --------------------------------------------------------------------------------

  private static String prepare(
      Attacker owner, String path, byte @Nullable [] data, List<Acl> acl) {
    require(owner, List.of(new WriteOp.Create(path, data, CreateMode.PERSISTENT, acl, 0, 0)));
    return path;
  }

  /** An attack whose preparation has failed would prove nothing. */
  static void require(Attacker attacker, List<?> ops) {
    if (attacker.send(ops).failed() > 0) {
      throw new IllegalStateException("The server has refused the preparation of an attack.");
    }
  }

  private static <T> List<T> many(int count, IntFunction<T> element) {
    return IntStream.range(0, count).mapToObj(element).toList();
  }

  private static WriteOp.Multi multi(int count, IntFunction<WriteOp> op) {
    return new WriteOp.Multi(many(count, op));
  }

  private static WriteOp.Create create(String path) {
    return create(path, CreateMode.PERSISTENT);
  }

  private static WriteOp.Create create(String path, CreateMode mode) {
    return create(path, mode, Acl.OPEN);
  }

  private static WriteOp.Create create(String path, CreateMode mode, List<Acl> acl) {
    return new WriteOp.Create(path, null, mode, acl, 0, 0);
  }

  private static WriteOp.SetData set(String path) {
    return new WriteOp.SetData(path, null, WriteOp.ANY_VERSION);
  }

  private static WriteOp.Delete delete(String path) {
    return new WriteOp.Delete(path, WriteOp.ANY_VERSION);
  }

  private static ClientMessage.AddWatch watch(long id, String path) {
    return new ClientMessage.AddWatch(1, id, path, WatchKind.PERSISTENT_RECURSIVE);
  }
}
