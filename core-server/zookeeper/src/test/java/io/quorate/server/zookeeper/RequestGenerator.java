package io.quorate.server.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.data.internal.ErrorCode;
import io.quorate.server.zookeeper.protocol.OpCode;
import io.quorate.server.zookeeper.protocol.ZooKeeperReply;
import io.quorate.server.zookeeper.protocol.ZooKeeperRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongFunction;

/** Generates requests of every kind on a few znodes, so that they conflict. */
final class RequestGenerator {
  /** The credentials of all users that can own a znode. */
  static final List<String> CREDENTIALS = List.of("alice:a", "bob:b");

  /**
   * Allows little more than setting another list. A znode whose list cannot be reset could never be
   * deleted.
   */
  private static final Acl REPAIRABLE = new Acl(Acl.READ | Acl.ADMIN, Identity.ANYONE);

  private static final String[] NAMES = {"a", "b", "c"};
  private static final String[] ODD_PATHS = {
    "", "a", "/a/", "//", "/a//b", "/a/../b", "/.", "/a\0"
  };
  private static final int[] ODD_NUMBERS = {-2, Integer.MIN_VALUE, Integer.MAX_VALUE, 1 << 16};
  private static final String[] BUILT_IN = {"/", "/zookeeper", "/zookeeper/quota"};

  private final Random random;
  private final String root;
  private final QuotaUser quotas;

  /**
   * Whether some lists deny READ. No one-shot watches are set then, because Quorate deliberately
   * keeps such a watch if its client may not read the change.
   */
  private final boolean hides;

  /** Existing znodes, so that some requests succeed. */
  private final List<String> known = new ArrayList<>();

  /** The paths with watches, so that requests to check or remove a watch can find one. */
  private final List<String> watched = new ArrayList<>();

  /** Almost all requests are for paths below {@code /s<seed>}. */
  RequestGenerator(long seed) {
    random = new Random(seed);
    root = "/s" + seed;
    quotas = new QuotaUser(random, root);
    hides = seed % 2 == 0;
  }

  private boolean chance(int one, int of) {
    return random.nextInt(of) < one;
  }

  private <T> T any(List<T> from) {
    return from.get(random.nextInt(from.size()));
  }

  private String path() {
    return chance(1, 40) ? ODD_PATHS[random.nextInt(ODD_PATHS.length)] : validPath();
  }

  private String validPath() {
    if (chance(1, 30)) {
      return BUILT_IN[random.nextInt(BUILT_IN.length)];
    }
    if (!known.isEmpty() && chance(3, 5)) {
      return any(known);
    }
    StringBuilder path = new StringBuilder(root);
    for (int depth = random.nextInt(12) == 0 ? 0 : 1 + random.nextInt(2); depth > 0; depth--) {
      path.append('/').append(NAMES[random.nextInt(NAMES.length)]);
    }
    return path.toString();
  }

  /** Returns a new path, often below an existing znode. */
  private String newPath() {
    return !known.isEmpty() && chance(1, 3)
        ? any(known) + "/" + NAMES[random.nextInt(NAMES.length)]
        : path();
  }

  /** Learns from an answer which znodes exist. */
  void heard(ZooKeeperRequest request, WireClient.Answer answer) {
    quotas.heard(request, answer);
    boolean gone =
        answer.header().error() == ErrorCode.NO_NODE.wireNumber()
            || (answer.header().error() == 0 && request instanceof ZooKeeperRequest.Delete);
    if (gone) {
      known.remove(request.path());
    }
    created(answer.body());
  }

  private void created(ZooKeeperReply answer) {
    if (answer instanceof ZooKeeperReply.Created created && !quotas.owns(created.path())) {
      known.add(created.path());
    } else if (answer instanceof ZooKeeperReply.Results results) {
      results.results().forEach(result -> created(result.body()));
    }
  }

  private byte[] data() {
    return chance(1, 6) ? null : new byte[random.nextInt(4)];
  }

  private int version() {
    return chance(1, 2) ? -1 : chance(1, 20) ? ODD_NUMBERS[random.nextInt(4)] : random.nextInt(3);
  }

  /** Returns a path for a watch. It avoids the missing path, which Quorate treats as the root. */
  private String watched(String path) {
    String place = path.isEmpty() ? root : path;
    watched.add(place);
    return place;
  }

  private boolean watch() {
    return !hides && random.nextBoolean();
  }

  private List<Acl> acl() {
    List<Acl> acl = anyAcl();
    if (hides || acl.isEmpty()) {
      return acl;
    }
    List<Acl> readable = new ArrayList<>(acl);
    readable.addAll(Acl.READ_ONLY);
    return readable;
  }

  private List<Acl> anyAcl() {
    return switch (random.nextInt(20)) {
      case 0 -> List.of();
      case 1 -> List.of(REPAIRABLE);
      case 2 -> List.of(new Acl(Acl.ALL, Identity.digest("alice", "a")));
      case 3 -> Acl.CREATOR_ALL;
      case 4 -> List.of(new Acl(Acl.ALL, new Identity("digest", "no colon")));
      case 5 -> List.of(new Acl(Acl.ALL, new Identity("ip", "127.0.0.1")));
      case 6 -> List.of(new Acl(Acl.ALL & ~Acl.READ, Identity.ANYONE));
      case 7 -> List.of(new Acl(Acl.ALL, new Identity("world", "somebody")));
      case 8 -> List.of(REPAIRABLE, REPAIRABLE);
      default -> Acl.OPEN;
    };
  }

  private ZooKeeperRequest create() {
    OpCode code =
        any(
            List.of(
                OpCode.CREATE,
                OpCode.CREATE2,
                OpCode.CREATE,
                OpCode.CREATE2,
                OpCode.CREATE_CONTAINER,
                OpCode.CREATE_TTL));
    int flags =
        switch (code) {
          case CREATE_CONTAINER -> 4;
          case CREATE_TTL -> 5 + random.nextInt(2);
          default -> chance(1, 20) ? random.nextInt(9) - 1 : random.nextInt(4);
        };
    long ttl = code == OpCode.CREATE_TTL ? chance(1, 10) ? random.nextInt(2) - 1 : 3_600_000 : 0;
    return new ZooKeeperRequest.Create(code, newPath(), data(), acl(), flags, ttl);
  }

  private ZooKeeperRequest write() {
    return switch (random.nextInt(8)) {
      case 0, 1, 2 -> create();
      case 3, 4 -> new ZooKeeperRequest.SetData(path(), data(), version());
      case 5, 6 -> new ZooKeeperRequest.Delete(path(), version());
      default -> new ZooKeeperRequest.Check(path(), version());
    };
  }

  ZooKeeperRequest next() {
    if (quotas.isBusy() || chance(1, 12)) {
      return quotas.next();
    }
    return switch (random.nextInt(44)) {
      case 0, 1, 2, 3, 4, 5, 6, 7 -> create();
      case 8, 9, 10 -> new ZooKeeperRequest.SetData(path(), data(), version());
      case 11, 12, 13 -> new ZooKeeperRequest.Delete(path(), version());
      case 14, 15, 16 -> new ZooKeeperRequest.Read(OpCode.EXISTS, watched(path()), watch());
      case 17, 18, 19 -> new ZooKeeperRequest.Read(OpCode.GET_DATA, watched(path()), watch());
      case 20, 21 -> new ZooKeeperRequest.Read(OpCode.GET_CHILDREN2, watched(path()), watch());
      case 22 -> new ZooKeeperRequest.Read(OpCode.GET_CHILDREN, watched(path()), watch());
      case 23, 24 -> new ZooKeeperRequest.Read(OpCode.GET_ACL, path(), false);
      case 25 -> new ZooKeeperRequest.SetAcl(path(), acl(), version());
      case 26 -> new ZooKeeperRequest.Read(OpCode.SYNC, path(), false);
      case 27 ->
          new ZooKeeperRequest.Read(OpCode.GET_EPHEMERALS, chance(1, 2) ? "" : path(), false);
      case 28 -> new ZooKeeperRequest.Read(OpCode.GET_ALL_CHILDREN_NUMBER, path(), false);
      case 29, 30 ->
          new ZooKeeperRequest.AddWatch(
              watched(validPath()), chance(1, 20) ? random.nextInt(5) - 1 : random.nextInt(2));
      case 31, 32 ->
          new ZooKeeperRequest.Watches(
              watched.isEmpty() || chance(1, 4) ? path() : any(watched),
              random.nextInt(7),
              random.nextBoolean());
      case 33 -> rare();
      case 34 -> new ZooKeeperRequest.Auth("digest", any(CREDENTIALS).getBytes(UTF_8));
      case 35 -> multiRead();
      default -> multi();
    };
  }

  /** Returns a request that ends the connection or the session, or that is always refused. */
  private ZooKeeperRequest rare() {
    return switch (random.nextInt(8)) {
      case 0 -> new ZooKeeperRequest.Check(path(), version());
      case 1 -> new ZooKeeperRequest.Reconfig("", "1", "", -1);
      case 2 -> new ZooKeeperRequest.Auth("nobody", new byte[3]);
      case 3, 4 -> new ZooKeeperRequest.Plain(OpCode.CLOSE_SESSION);
      default -> new ZooKeeperRequest.Plain(OpCode.WHO_AM_I);
    };
  }

  /**
   * Returns the request that restores arbitrary watches after a reconnect, given the client's last
   * zxid. The server does not know which watches the client really had.
   */
  LongFunction<ZooKeeperRequest> watches() {
    List<String> data = hides ? List.of() : paths();
    List<String> exist = hides ? List.of() : paths();
    List<String> child = hides ? List.of() : paths();
    List<String> persistent = paths();
    List<String> recursive = paths();
    boolean lasting = random.nextBoolean();
    return zxid ->
        lasting
            ? new ZooKeeperRequest.SetWatches(
                OpCode.SET_WATCHES2, zxid, data, exist, child, persistent, recursive)
            : new ZooKeeperRequest.SetWatches(
                OpCode.SET_WATCHES, zxid, data, exist, child, List.of(), List.of());
  }

  private List<String> paths() {
    Set<String> paths = new TreeSet<>();
    for (int i = random.nextInt(3); i > 0; i--) {
      paths.add(validPath());
    }
    return List.copyOf(paths);
  }

  /** Returns a write that succeeds, unless access control or an earlier operation prevents it. */
  private ZooKeeperRequest hopefulWrite() {
    String path = known.isEmpty() ? root : any(known);
    return switch (random.nextInt(7)) {
      case 0 -> new ZooKeeperRequest.SetData(path, data(), -1);
      case 1 -> new ZooKeeperRequest.Check(path, -1);
      case 2 -> new ZooKeeperRequest.Delete(path, -1);
      default -> {
        OpCode code =
            any(List.of(OpCode.CREATE, OpCode.CREATE2, OpCode.CREATE_CONTAINER, OpCode.CREATE_TTL));
        int flags =
            code == OpCode.CREATE_CONTAINER
                ? 4
                : code == OpCode.CREATE_TTL ? 5 + random.nextInt(2) : random.nextInt(5);
        String fresh = path + "/" + NAMES[random.nextInt(NAMES.length)];
        yield new ZooKeeperRequest.Create(
            code, fresh, data(), Acl.OPEN, flags, code == OpCode.CREATE_TTL ? 3_600_000 : 0);
      }
    };
  }

  private ZooKeeperRequest multi() {
    boolean hopeful = chance(2, 3);
    List<ZooKeeperRequest> ops = new ArrayList<>();
    for (int i = random.nextInt(hopeful ? 3 : 4); i >= 0; i--) {
      ops.add(hopeful ? hopefulWrite() : write());
    }
    ops.removeIf(
        op ->
            op instanceof ZooKeeperRequest.Create create
                && (create.flags() < 0 || create.flags() > 6));
    return new ZooKeeperRequest.Multi(ops);
  }

  private ZooKeeperRequest multiRead() {
    List<ZooKeeperRequest> ops = new ArrayList<>();
    for (int i = random.nextInt(3); i >= 0; i--) {
      ops.add(
          random.nextBoolean()
              ? new ZooKeeperRequest.Read(OpCode.GET_DATA, path(), false)
              : new ZooKeeperRequest.Read(OpCode.GET_CHILDREN, path(), false));
    }
    return new ZooKeeperRequest.MultiRead(ops);
  }
}
