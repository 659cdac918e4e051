package io.quorate.server.zookeeper.migration;

import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.DataLimits;
import io.quorate.data.internal.ZnodePath;
import io.quorate.data.internal.Zxid;
import io.quorate.server.config.ServerList;
import io.quorate.server.request.SecretHash;
import io.quorate.server.session.SessionImage;
import io.quorate.server.session.SessionInfo;
import io.quorate.server.session.SessionLimits;
import io.quorate.server.statemachine.StateBuilder;
import io.quorate.server.statemachine.StateMachine;
import io.quorate.server.tree.SystemPaths;
import io.quorate.server.tree.TreeLimits;
import io.quorate.server.tree.ZnodeTerms;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Converts the data of ZooKeeper into the state of a Quorate server. Sessions keep their ids,
 * passwords, timeouts and ephemeral znodes, so that their clients can reconnect.
 */
public final class StateImport {
  private static final int PROBLEMS_SHOWN = 10;

  /** ZooKeeper seeds the password of a session with its id and this constant. */
  private static final long PASSWORD_SEED = 0xB341_5C00L;

  private static final int PASSWORD_BYTES = 16;

  /** Lower ids are invalid here, or stand for read-only sessions. */
  private static final long SESSION_ID_MIN = Zxid.of(1, 0);

  /** Schemes of identities that clients can have here. */
  static final Set<String> KNOWN_SCHEMES =
      Set.of(Identity.WORLD, Identity.DIGEST, Identity.IP, Identity.X509, Identity.SASL);

  private final SourceTree tree;
  private final long zxid;
  private final StateBuilder state = new StateBuilder();
  private final SecretHash secretHash = new SecretHash();
  private final TreeMap<String, Integer> foreignSchemes = new TreeMap<>();
  private int containers;
  private int timesToLive;
  private int quotas;
  private int hardQuotas;
  private long dataBytes;
  private final List<String> endedSessions = new ArrayList<>();

  private StateImport(ZooKeeperData data) {
    tree = data.tree();
    zxid = data.highestZxid() + 1;
  }

  /**
   * The converted data.
   *
   * @param remarks what was kept and removed, one line each
   */
  public record Result(StateMachine state, List<String> remarks) {
    public Result {
      remarks = List.copyOf(remarks);
    }
  }

  /**
   * Converts the data. The argument cannot be used afterwards.
   *
   * @param nowMillis the wall clock, from which log time continues
   * @throws ImportException if the data is impossible, or Quorate does not support some of it;
   *     names the znodes
   */
  public static Result of(ZooKeeperData data, long nowMillis) {
    requireSupported(data);
    try {
      return new StateImport(data).run(nowMillis);
    } catch (IllegalArgumentException e) {
      throw new ImportException(
          "expected a state that ZooKeeper can reach, found that "
              + e.getMessage()
              + ". Use the data directory of another server of that ensemble",
          e);
    }
  }

  /**
   * Fails unless Quorate supports all znodes.
   *
   * @throws ImportException with the first znodes that are in the way
   */
  public static void requireSupported(ZooKeeperData data) {
    List<String> problems = new ArrayList<>();
    data.tree()
        .znodes()
        .forEach(
            (path, znode) -> {
              String problem = problemWith(path, znode);
              if (problem != null) {
                problems.add(path + ": " + problem);
              }
            });
    if (!problems.isEmpty()) {
      throw new ImportException(
          problems.stream()
              .sorted()
              .limit(PROBLEMS_SHOWN)
              .collect(Collectors.joining("; ", "unsupported znodes: ", "")));
    }
  }

  private Result run(long nowMillis) {
    endUnsupportedSessions();
    tree.builtIn(ZnodePath.ROOT);
    tree.builtIn(SystemPaths.ROOT);
    tree.builtIn(SystemPaths.QUOTAS);
    if (tree.get(ServerList.PATH) == null) {
      SourceZnode config = tree.builtIn(ServerList.PATH);
      config.acl = Acl.READ_ONLY;
      config.aversion = -1; // as in ZooKeeper
    }
    tree.builtIn(ServerList.PATH).data = new byte[0]; // it contained the servers of ZooKeeper
    add(ZnodePath.ROOT);
    tree.sessions().forEach(this::addSession);
    StateMachine built = state.finish(StateMachine.VERSION, zxid, nowMillis);
    return new Result(built, remarks(built));
  }

  private void endUnsupportedSessions() {
    endSessions(
        tree.sessions().headMap(SESSION_ID_MIN).keySet(),
        "their ids are too low, usually because a server had a myid above 127");
    Set<Long> unknown = new HashSet<>(tree.ephemerals().keySet());
    unknown.removeAll(tree.sessions().keySet());
    endSessions(unknown, "they are not open in ZooKeeper");
  }

  private void endSessions(Set<Long> ids, String reason) {
    List<Long> ending = List.copyOf(ids);
    int ephemerals = 0;
    for (long id : ending) {
      ephemerals += tree.endSession(id, zxid);
    }
    if (!ending.isEmpty()) {
      endedSessions.add(
          "ended %d sessions with %d ephemeral znodes: %s"
              .formatted(ending.size(), ephemerals, reason));
    }
  }

  /** Returns the password that ZooKeeper gives to a session. */
  static byte[] passwordOf(long sessionId) {
    byte[] password = new byte[PASSWORD_BYTES];
    new Random(sessionId ^ PASSWORD_SEED).nextBytes(password);
    return password;
  }

  private void addSession(long id, int timeoutMillis) {
    long timeout = Math.min(timeoutMillis, SessionLimits.TIMEOUT_MILLIS_MAX);
    SessionInfo info =
        new SessionInfo(
            id, timeout, secretHash.of(passwordOf(id)), "imported from ZooKeeper", zxid, 0, 0);
    state.addSession(new SessionImage(info, List.of()));
  }

  /** Adds a znode and all znodes below it. */
  private void add(String path) {
    SourceZnode znode = tree.get(path);
    if (znode == null) {
      throw new IllegalStateException("a child without a znode: " + path);
    }
    build(path, znode);
    List<String> names = new ArrayList<>(znode.children);
    names.sort(null);
    for (String name : names) {
      add(ZnodePath.child(path, name));
    }
  }

  private static @Nullable String problemWith(String path, SourceZnode znode) {
    List<Acl> acl = znode.acl;
    byte[] data = znode.data;
    if (acl == null) {
      return "expected an access control list, found the number of a list that is in no file";
    }
    if (data != null && data.length > DataLimits.DATA_BYTES_MAX) {
      return "expected at most %d bytes of data, found %d"
          .formatted(DataLimits.DATA_BYTES_MAX, data.length);
    }
    if (znode.session() != 0 && !znode.children.isEmpty()) {
      return "expected an ephemeral znode without children, found " + znode.children.size();
    }
    if (!TreeLimits.isPathPossible(path)) {
      return "expected a valid path of at most %d characters and %d names, found %d characters"
          .formatted(TreeLimits.PATH_CHARS_MAX, TreeLimits.DEPTH_MAX, path.length());
    }
    return null;
  }

  private void build(String path, SourceZnode znode) {
    List<Acl> acl = znode.acl == null ? Acl.OPEN : znode.acl;
    int children = znode.children.size() - SystemPaths.builtInChildren(path);
    ZnodeStat stat =
        new ZnodeStat(
            znode.czxid,
            znode.mzxid,
            znode.pzxid,
            znode.ctimeMillis,
            znode.mtimeMillis,
            znode.version,
            0,
            0,
            znode.session(),
            0,
            0,
            0);
    ZnodeTerms terms =
        new ZnodeTerms(acl, znode.aversion, znode.ttlMillis(), 0, 0, znode.isContainer());
    state.tree().add(path, stat, terms, znode.creations, znode.creations - children, znode.data);
    count(path, znode, acl);
  }

  private void count(String path, SourceZnode znode, List<Acl> acl) {
    containers += znode.isContainer() ? 1 : 0;
    timesToLive += znode.ttlMillis() == 0 ? 0 : 1;
    byte[] data = znode.data == null ? new byte[0] : znode.data;
    dataBytes += data.length;
    if (path.startsWith(SystemPaths.QUOTAS) && path.endsWith(SystemPaths.LIMITS)) {
      quotas++;
      hardQuotas +=
          new String(data, StandardCharsets.UTF_8).matches("(?s).*HardLimit=[0-9].*") ? 1 : 0;
    }
    for (Acl entry : acl) {
      String scheme = entry.identity().scheme();
      if (!KNOWN_SCHEMES.contains(scheme)) {
        foreignSchemes.merge(scheme, 1, Integer::sum);
      }
    }
  }

  private List<String> remarks(StateMachine built) {
    List<String> remarks = new ArrayList<>();
    remarks.add(
        "kept %d znodes with %d bytes of data, among them %d containers, %d with a time to live"
            .formatted(built.znodeCount(), dataBytes, containers, timesToLive));
    remarks.add(
        "kept %d sessions with %d ephemeral znodes"
            .formatted(built.sessions().count(), built.ephemeralCount()));
    remarks.addAll(endedSessions);
    if (quotas > 0) {
      remarks.add(
          "kept %d quotas; %d of them have hard limits, which are enforced from now on"
              .formatted(quotas, hardQuotas));
    }
    foreignSchemes.forEach(
        (scheme, count) ->
            remarks.add(
                "kept %d entries of access control lists with scheme %s, which match no client here"
                    .formatted(count, scheme)));
    return remarks;
  }
}
