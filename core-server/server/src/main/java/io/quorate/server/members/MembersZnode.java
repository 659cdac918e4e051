package io.quorate.server.members;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.server.base.ByteWriter;
import io.quorate.server.config.HostPort;
import io.quorate.server.config.PeerAddress;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.config.ServerLine;
import io.quorate.server.config.ServerList;
import io.quorate.server.replication.EnsembleMember;
import io.quorate.server.replication.Membership;
import io.quorate.server.serving.AppliedState;
import io.quorate.server.serving.ServerState;
import io.quorate.server.statemachine.ShownStat;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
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
public final class MembersZnode {
  /** As in ZooKeeper. The last line of the list has its real version. */
  public static final int VERSION_OF_A_LIST = -1;

  private static final ReadOp READ = new ReadOp.Get(ServerList.PATH);

  private final ServerConfig config;
  private final ServerState server;
  private final AppliedState applied;

  /** The parsed data of the znode as of {@link #storedZxid}; null if it has no list. */
  private @Nullable ServerList stored;

  private long storedZxid;

  /** Where the data of a ZooKeeper client begins, with its flag; 0 if there is none. */
  private int plainFrom;

  public MembersZnode(ServerConfig config, ServerState server) {
    this.config = config;
    this.server = server;
    applied = server.applied();
  }

  OpResult.Data znode() {
    return (OpResult.Data) applied.machine().read(READ);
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

  static @Nullable ServerList parse(String text) {
    try {
      return ServerList.parse(text).requireValid();
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  /** Returns the members that an operator has asked for, as of that request; null if nobody has. */
  public @Nullable Membership wanted() {
    ServerList list = stored();
    return list == null ? null : membershipOf(list.peers()).at(list.version());
  }

  /** Converts servers of the configuration. They have no incarnations. */
  public static Membership membershipOf(List<PeerAddress> servers) {
    return new Membership(
        0,
        servers.stream()
            .map(
                one ->
                    new EnsembleMember(
                        one.id(), !one.observer(), 0, one.address().host(), one.address().port()))
            .toList());
  }

  /**
   * Returns whether only the voters of a stored list can vote, until another list is stored.
   *
   * <p>The committed membership must be newer than the list. Otherwise the leader may still be
   * promoting a learner that the list has removed.
   */
  public boolean hasOnlyVotersOf(ServerList list) {
    Membership wanted = membershipOf(list.peers());
    Membership committed = server.membership();
    return committed.zxid() > list.version()
        && committed.members().stream().allMatch(one -> !one.voter() || wanted.isVoter(one.id()));
  }

  // --- reads -------------------------------------------------------------------------------------

  /** Returns the list that clients see. */
  public ServerList list() {
    ServerList list = stored();
    return list != null
        ? list
        : new ServerList(server.membership().members().stream().map(this::lineOf).toList(), 0);
  }

  private ServerLine lineOf(EnsembleMember member) {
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
  public OpResult shown(boolean speaksZooKeeper, ReadOp op, OpResult found) {
    if (!ServerList.PATH.equals(op.path())) {
      return found;
    }
    if (found instanceof OpResult.Data) {
      return shownTo(speaksZooKeeper);
    }
    boolean exists = found instanceof OpResult.Existence existence && existence.stat() != null;
    return exists ? new OpResult.Existence(shownTo(speaksZooKeeper).stat()) : found;
  }

  OpResult.Data shownTo(boolean speaksZooKeeper) {
    ServerList list = list();
    OpResult.Data znode = znode();
    byte[] all = znode.data();
    if (speaksZooKeeper && plainFrom > 0 && all != null) {
      byte[] data =
          plainFrom == all.length ? null : Arrays.copyOfRange(all, plainFrom + 1, all.length);
      int length = data == null ? 0 : data.length;
      return new OpResult.Data(data, shown(znode.stat(), znode.stat().version(), length));
    }
    boolean empty = speaksZooKeeper && isStandalone(list);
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
    return ShownStat.of(stat, version, dataLength, stat.numChildren());
  }

  // --- writes ------------------------------------------------------------------------------------

  /** Returns the data that stores a new list. */
  byte[] dataOf(ServerList list) {
    return (header() + list).getBytes(UTF_8);
  }

  /** Returns the data that keeps the list and stores the data of a ZooKeeper client behind it. */
  byte[] behindTheList(byte @Nullable [] data) {
    String list = Objects.toString(stored(), "");
    ByteWriter out = new ByteWriter(0).putRaw((header() + list).getBytes(UTF_8)).putByte(0);
    return (data == null ? out : out.putByte(1).putRaw(data)).toBytes();
  }
}
