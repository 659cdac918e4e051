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
import io.quorate.server.config.HostPort;
import io.quorate.server.config.PeerAddress;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.ServerLine;
import io.quorate.server.config.ServerList;
import io.quorate.server.replication.Input;
import io.quorate.server.replication.Member;
import io.quorate.server.replication.Membership;
import io.quorate.server.session.Refusal;
import io.quorate.server.status.ServerState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The znode {@code /zookeeper/config}, which lists the members. An operator changes them by writing
 * a new {@link ServerList} with the version of the old one. The leader then takes the necessary
 * steps.
 *
 * <p>The tree stores the list after a line with the cluster id. A restored backup has another
 * cluster id, so it ignores the list of its source. Until the first change, clients see the
 * founding members.
 */
public final class ConfigZnode {
  /** As in ZooKeeper. The last line of the list has its real version. */
  private static final int SHOWN_VERSION = -1;

  private static final int NO_SUCH_VERSION = -2;

  private static final ReadOp READ = new ReadOp.Get(ServerList.PATH);

  private final ServerConfig config;
  private final ServerState server;

  /** The parsed data of the znode as of {@link #storedZxid}; null if it has no list. */
  private @Nullable ServerList stored;

  private long storedZxid;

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
      String text = textOf(znode.data());
      ServerList list = text.startsWith(header()) ? parse(text.substring(header().length())) : null;
      stored = list == null ? null : new ServerList(list.servers(), storedZxid);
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
    ServerList list = list();
    // The znode of a standalone ZooKeeper server is empty.
    boolean standalone =
        list.version() == 0 && list.servers().size() == 1 && list.servers().get(0).client() == null;
    boolean empty = standalone && client.speaksZooKeeper();
    if (empty && storedZxid == 0) {
      return found;
    }
    byte[] text = empty ? new byte[0] : list.toBytes();
    if (found instanceof OpResult.Data data) {
      return new OpResult.Data(text, shown(data.stat(), text.length));
    }
    ZnodeStat stat = found instanceof OpResult.Existence existence ? existence.stat() : null;
    return stat == null ? found : new OpResult.Existence(shown(stat, text.length));
  }

  private static ZnodeStat shown(ZnodeStat stat, int dataLength) {
    return new ZnodeStat(
        stat.czxid(),
        stat.mzxid(),
        stat.pzxid(),
        stat.ctimeMillis(),
        stat.mtimeMillis(),
        SHOWN_VERSION,
        stat.cversion(),
        stat.aversion(),
        stat.ephemeralOwner(),
        dataLength,
        stat.numChildren(),
        stat.expiresAtMillis());
  }

  // --- writes ------------------------------------------------------------------------------------

  /** Returns the index of the operation that sets the data of this znode; -1 if there is none. */
  static int indexOfChange(WriteOp op) {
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
   * @throws Refusal if the change is invalid, or is part of a multi
   */
  WriteOp checked(ClientState connection, List<Identity> identities, WriteOp op) {
    if (!isWritableBy(identities)) {
      return failing(op);
    }
    boolean enabled = !connection.client().speaksZooKeeper() || config.zooKeeper().allowsReconfig();
    ServerList list = enabled ? listIn(op) : null;
    if (list == null
        || (!config.authenticatesPeers() && !list.peers().get(0).address().isLoopback())) {
      throw new Refusal(ErrorCode.BAD_ARGUMENTS, 0, 0);
    }
    long version = list().version();
    Refusal.unless(list.version() == version, ErrorCode.BAD_VERSION, list.version(), version);
    requireQuorum(membershipOf(list.peers()));
    return new WriteOp.SetData(
        ServerList.PATH, (header() + list).getBytes(UTF_8), znode().stat().version());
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
