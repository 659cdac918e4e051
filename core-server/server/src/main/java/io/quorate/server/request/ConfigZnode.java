package io.quorate.server.request;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.Acl;
import io.quorate.data.ErrorCode;
import io.quorate.data.Identity;
import io.quorate.data.OpResult;
import io.quorate.data.ReadOp;
import io.quorate.data.WriteOp;
import io.quorate.data.ZnodeStat;
import io.quorate.server.access.Access;
import io.quorate.server.base.ByteWriter;
import io.quorate.server.config.HostPort;
import io.quorate.server.config.PeerAddress;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.ServerLine;
import io.quorate.server.config.ServerList;
import io.quorate.server.replication.Input;
import io.quorate.server.replication.Member;
import io.quorate.server.replication.Membership;
import io.quorate.server.session.Refusal;
import io.quorate.server.statemachine.StateMachine;
import io.quorate.server.status.ServerState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The znode {@code /zookeeper/config}, which lists the members. An operator changes them by writing
 * a new {@link ServerList} with the version of the old one. The leader then takes the necessary
 * steps.
 *
 * <p>The tree stores the list after a line with the cluster id. A restored backup has another
 * cluster id, so it ignores the list of its source. Until the first change, clients see the
 * founding members.
 *
 * <p>ZooKeeper's clients can also set any data, which has no effect on the members. The tree stores
 * it behind the list and a zero byte, and these clients see it until the next change:
 *
 * <pre>
 *   cluster=HEX \n | list, if there was a change | 0 | 1 and the data, or nothing for null
 * </pre>
 */
public final class ConfigZnode {
  /** As in ZooKeeper. The last line of the list has its real version. */
  public static final int VERSION_OF_A_LIST = -1;

  /** The expected version that marks a write of ZooKeeper's protocol as a change of the members. */
  public static final int RECONFIG = Integer.MIN_VALUE;

  private static final int NO_SUCH_VERSION = -2;

  private static final ReadOp READ = new ReadOp.Get(ServerList.PATH);

  private final ServerConfig config;
  private final ServerState server;

  /** The parsed data of the znode as of {@link #storedZxid}; null if it has no list. */
  private @Nullable ServerList stored;

  private long storedZxid;

  /** Where the data of a ZooKeeper client begins, with its flag; 0 if there is none. */
  private int plainFrom;

  ConfigZnode(ServerConfig config, ServerState server) {
    this.config = config;
    this.server = server;
  }

  private OpResult.Data znode() {
    return (OpResult.Data) server.state().read(READ);
  }

  private String header() {
    return "cluster=" + Long.toHexString(server.clusterId()) + "\n";
  }

  private @Nullable ServerList stored() {
    OpResult.Data znode = znode();
    if (znode.stat().mzxid() != storedZxid) {
      storedZxid = znode.stat().mzxid();
      byte[] data = Objects.requireNonNullElse(znode.data(), new byte[0]);
      int end = 0;
      while (end < data.length && data[end] != 0) {
        end++;
      }
      String text = new String(data, 0, end, UTF_8);
      boolean isOwn = text.startsWith(header());
      plainFrom = isOwn && end < data.length ? end + 1 : 0;
      ServerList list = isOwn ? parse(text.substring(header().length())) : null;
      stored = list == null || plainFrom > 0 ? list : new ServerList(list.servers(), storedZxid);
    }
    return stored;
  }

  private static String textOf(byte @Nullable [] data) {
    return data == null ? "" : new String(data, UTF_8);
  }

  private static @Nullable ServerList parse(String text) {
    try {
      return ServerList.parse(text).requireValid();
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  /** Returns the members that an operator has asked for; null if nobody has. */
  public Input.@Nullable Reconfigure wanted() {
    ServerList list = stored();
    return list == null ? null : new Input.Reconfigure(membershipOf(list.peers()));
  }

  /** Converts servers of the configuration. They have no incarnations. */
  public static Membership membershipOf(List<PeerAddress> servers) {
    return new Membership(
        0,
        servers.stream()
            .map(
                one ->
                    new Member(
                        one.id(), !one.observer(), 0, one.address().host(), one.address().port()))
            .toList());
  }

  /** Returns whether a server still votes although the wanted members do not let it. */
  boolean hasLeavingVoters() {
    Input.Reconfigure change = wanted();
    return change != null
        && server.membership().members().stream()
            .anyMatch(member -> member.voter() && !change.wanted().isVoter(member.id()));
  }

  // --- reads -------------------------------------------------------------------------------------

  /** Returns the list that clients see. */
  ServerList list() {
    ServerList list = stored();
    return list != null
        ? list
        : new ServerList(server.membership().members().stream().map(this::lineOf).toList(), 0);
  }

  private ServerLine lineOf(Member member) {
    HostPort configured = addressIn(config.ensemble().servers(), member.id());
    HostPort address =
        configured != null ? configured : new HostPort(member.host(), member.peerPort());
    return new ServerLine(
        new PeerAddress(member.id(), address, !member.voter()),
        0,
        addressIn(config.zooKeeper().clientAddresses(), member.id()));
  }

  private static @Nullable HostPort addressIn(List<PeerAddress> servers, int id) {
    return servers.stream()
        .filter(server -> server.id() == id)
        .map(PeerAddress::address)
        .findFirst()
        .orElse(null);
  }

  /** Returns the result that the client gets instead of the one from the tree. */
  OpResult shown(ClientConnection client, ReadOp op, OpResult found) {
    if (!ServerList.PATH.equals(op.path())) {
      return found;
    }
    if (found instanceof OpResult.Data) {
      return shownTo(client);
    }
    boolean exists = found instanceof OpResult.Existence existence && existence.stat() != null;
    return exists ? new OpResult.Existence(shownTo(client).stat()) : found;
  }

  private OpResult.Data shownTo(ClientConnection client) {
    ServerList list = list();
    OpResult.Data znode = znode();
    byte[] all = znode.data();
    if (client.speaksZooKeeper() && plainFrom > 0 && all != null) {
      byte[] data =
          plainFrom == all.length ? null : Arrays.copyOfRange(all, plainFrom + 1, all.length);
      int length = data == null ? 0 : data.length;
      return new OpResult.Data(data, shown(znode.stat(), znode.stat().version(), length));
    }
    boolean empty = client.speaksZooKeeper() && isStandalone(list);
    if (empty && storedZxid == 0) {
      return znode;
    }
    byte[] text = empty ? new byte[0] : list.toBytes();
    return new OpResult.Data(text, shown(znode.stat(), VERSION_OF_A_LIST, text.length));
  }

  /** The znode of a standalone ZooKeeper server is empty. A server that can grow is not one. */
  private boolean isStandalone(ServerList list) {
    ServerLine first = list.servers().get(0);
    boolean canGrow = config.zooKeeper().allowsReconfig() && first.peer().address().port() != 0;
    return list.version() == 0 && list.servers().size() == 1 && first.client() == null && !canGrow;
  }

  /** Returns a stat of this znode with the version and the length that a client sees. */
  public static ZnodeStat shown(ZnodeStat stat, int version, int dataLength) {
    return new ZnodeStat(
        stat.czxid(),
        stat.mzxid(),
        stat.pzxid(),
        stat.ctimeMillis(),
        stat.mtimeMillis(),
        version,
        stat.cversion(),
        stat.aversion(),
        stat.ephemeralOwner(),
        dataLength,
        stat.numChildren(),
        stat.expiresAtMillis());
  }

  // --- writes ------------------------------------------------------------------------------------

  /** Returns the index of the operation that sets the data of this znode; -1 if there is none. */
  public static int indexOfChange(WriteOp op) {
    if (op instanceof WriteOp.Multi multi) {
      for (int i = 0; i < multi.ops().size(); i++) {
        if (indexOfChange(multi.ops().get(i)) == 0) {
          return i;
        }
      }
    }
    return op instanceof WriteOp.SetData && op.path().equals(ServerList.PATH) ? 0 : -1;
  }

  /**
   * Returns whether a native client on this machine may make a change without an admin's rights.
   */
  boolean isTrusted(ClientState connection, WriteOp op) {
    return !connection.client().speaksZooKeeper()
        && config.auth().trustsLocally(connection.identities())
        && listIn(op) != null;
  }

  private boolean isWritableBy(List<Identity> identities) {
    OpResult found = server.state().read(new ReadOp.GetAcl(ServerList.PATH));
    return Access.allows(((OpResult.AclRead) found).acl(), Acl.WRITE, identities);
  }

  private static @Nullable ServerList listIn(WriteOp op) {
    return op instanceof WriteOp.SetData ? parse(textOf(op.data())) : null;
  }

  /**
   * Checks a write that changes this znode, and returns the operation for the log. That operation
   * fails if another change comes first.
   *
   * @throws Refusal if a change of the members is invalid, or is part of a multi
   */
  WriteOp checked(ClientState connection, List<Identity> identities, WriteOp op) {
    if (!isWritableBy(identities)) {
      return failing(op);
    }
    boolean isReconfig = op instanceof WriteOp.SetData set && set.expectedVersion() == RECONFIG;
    if (connection.client().speaksZooKeeper() && !isReconfig) {
      return keepingTheList(op, shownTo(connection.client()).stat().version());
    }
    boolean enabled = !connection.client().speaksZooKeeper() || config.zooKeeper().allowsReconfig();
    ServerList list = enabled ? listIn(op) : null;
    if (list == null || (!config.authenticatesPeers() && !list.isLocal()) || isTooNew(list)) {
      throw new Refusal(ErrorCode.BAD_ARGUMENTS, 0, 0);
    }
    long version = list().version();
    Refusal.unless(list.version() == version, ErrorCode.BAD_VERSION, list.version(), version);
    requireQuorum(membershipOf(list.peers()));
    return new WriteOp.SetData(
        ServerList.PATH, (header() + list).getBytes(UTF_8), znode().stat().version());
  }

  /** Whether the list adds an id that a member of an earlier release could not read. */
  private boolean isTooNew(ServerList list) {
    return server.state().version() < StateMachine.SECOND_VERSION
        && list.servers().stream()
            .map(ServerLine::id)
            .anyMatch(id -> !Member.fitsOneByte(id) && server.membership().member(id) == null);
  }

  /**
   * Returns a write that stores the data of a ZooKeeper client behind the list. It fails if another
   * write comes first, because it would bring the old list back.
   */
  private WriteOp keepingTheList(WriteOp op, int shownVersion) {
    List<WriteOp> ops =
        new ArrayList<>(op instanceof WriteOp.Multi multi ? multi.ops() : List.of(op));
    int[] changes =
        IntStream.range(0, ops.size()).filter(i -> indexOfChange(ops.get(i)) == 0).toArray();
    int version = znode().stat().version();
    for (int i = 0; i < changes.length; i++, version++) {
      WriteOp.SetData set = (WriteOp.SetData) ops.get(changes[i]);
      boolean matches =
          set.expectedVersion() == WriteOp.ANY_VERSION
              || set.expectedVersion() == (i == 0 ? shownVersion : version);
      // Only the last data of a multi stays, so the list is not repeated in the others.
      byte[] data = i == changes.length - 1 ? behindTheList(set.data()) : null;
      ops.set(
          changes[i], new WriteOp.SetData(set.path(), data, matches ? version : NO_SUCH_VERSION));
    }
    return op instanceof WriteOp.Multi ? new WriteOp.Multi(ops) : ops.get(0);
  }

  private byte[] behindTheList(byte @Nullable [] data) {
    String list = Objects.toString(stored(), "");
    ByteWriter out = new ByteWriter(0).putRaw((header() + list).getBytes(UTF_8)).putByte(0);
    return (data == null ? out : out.putByte(1).putRaw(data)).toBytes();
  }

  /**
   * Returns a write that always fails, even if the permission is granted meanwhile. It takes the
   * normal path, so it is answered and audited like any other denied write.
   */
  private static WriteOp failing(WriteOp op) {
    if (op instanceof WriteOp.Multi multi) {
      return new WriteOp.Multi(multi.ops().stream().map(ConfigZnode::failing).toList());
    }
    return indexOfChange(op) < 0 ? op : new WriteOp.SetData(op.path(), op.data(), NO_SUCH_VERSION);
  }

  /** Refuses a change that the leader could not complete. Learners may still be started later. */
  private void requireQuorum(Membership wanted) {
    long up =
        wanted.voterCount()
            - server.status().more().peers().stream()
                .filter(peer -> peer.voter() && !peer.linkUp() && wanted.isVoter(peer.id()))
                .count();
    Refusal.unless(up >= wanted.majority(), ErrorCode.NEW_CONFIG_NO_QUORUM, wanted.majority(), up);
  }
}
