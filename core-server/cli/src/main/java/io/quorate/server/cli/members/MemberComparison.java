package io.quorate.server.cli.members;

import io.quorate.data.internal.ServerStatus;
import io.quorate.data.internal.Zxid;
import io.quorate.server.cli.io.Display;
import io.quorate.server.cli.io.TextTable;
import io.quorate.server.config.HostPort;
import io.quorate.server.config.ServerLine;
import io.quorate.server.config.ServerList;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Compares the wanted members with those that a server reports.
 *
 * @param status of a server that serves. Only the leader knows how far the others are
 */
record MemberComparison(ServerList wanted, ServerStatus status) {

  /** Returns whether the reporting server has applied the wanted list. */
  boolean knowsTheRequest() {
    return status.appliedZxid() >= wanted.version();
  }

  /** Returns whether the leader can no longer change a role because of an earlier list. */
  boolean followsTheRequest() {
    return status.membersZxid() >= wanted.version();
  }

  boolean contains(int id) {
    return id == status.serverId() || peer(id) != null;
  }

  boolean votes(int id) {
    ServerStatus.Peer peer = peer(id);
    return id == status.serverId()
        ? !status.role().equals("observer")
        : peer != null && peer.role().equals("voter");
  }

  /** Returns whether a server votes or is connected, so that nobody needs to start it. */
  boolean hasJoined(int id) {
    ServerStatus.Peer peer = peer(id);
    return votes(id) || id == status.serverId() || (peer != null && peer.linkUp());
  }

  boolean isLearner(int id) {
    ServerLine server = wanted.server(id);
    return server != null && !server.peer().observer() && !votes(id);
  }

  /** Returns whether a voter would leave without a successor if this learner were removed. */
  boolean isNeededAsReplacement(int id) {
    long otherLearners = ids().stream().filter(other -> other != id && isLearner(other)).count();
    return isLearner(id) && otherLearners < leavingVoters().size();
  }

  List<Integer> leavingVoters() {
    return ids().stream().filter(id -> votes(id) && wanted.server(id) == null).toList();
  }

  /** Returns whether the leader is about to demote or remove a voter. */
  boolean hasSurplusVoters() {
    return voters() > wanted.peers().stream().filter(peer -> !peer.observer()).count();
  }

  private ServerStatus.@Nullable Peer peer(int id) {
    return status.peers().stream().filter(peer -> peer.serverId() == id).findFirst().orElse(null);
  }

  private SortedSet<Integer> ids() {
    SortedSet<Integer> ids = new TreeSet<>(Set.of(status.serverId()));
    status.peers().forEach(peer -> ids.add(peer.serverId()));
    wanted.servers().forEach(server -> ids.add(server.id()));
    return ids;
  }

  private long voters() {
    return ids().stream().filter(this::votes).count();
  }

  String summary() {
    return "Voters: %d, of which %d may fail.".formatted(voters(), (voters() - 1) / 2);
  }

  record Row(int id, String role, String peer, String client, String state) {}

  record Table(List<Row> members) implements Display.View {
    @Override
    public List<String> lines() {
      return TextTable.lines(
          List.of("ID", "ROLE", "PEER", "CLIENT", "STATE"),
          members,
          row ->
              List.of(String.valueOf(row.id()), row.role(), row.peer(), row.client(), row.state()));
    }
  }

  Table table() {
    List<Row> rows = new ArrayList<>();
    for (int id : ids()) {
      ServerLine server = wanted.server(id);
      HostPort client = server == null ? null : server.reachableClient();
      rows.add(
          new Row(
              id,
              role(id, server),
              server == null ? presentAddress(id) : server.peer().address().toString(),
              client == null ? "-" : client.toString(),
              state(id)));
    }
    return new Table(rows);
  }

  /** Returns the address of a server that the wanted list no longer contains. */
  private String presentAddress(int id) {
    String prefix = id + "@";
    return status.members().stream()
        .filter(member -> member.startsWith(prefix))
        .map(member -> member.substring(prefix.length()))
        .findFirst()
        .orElse("-");
  }

  private String role(int id, @Nullable ServerLine server) {
    if (votes(id)) {
      return server == null ? "leaving" : "voter";
    }
    return isLearner(id) ? "learner" : "observer";
  }

  private String state(int id) {
    if (id == status.leaderId()) {
      return "leader";
    }
    if (id == status.serverId()) {
      return "up";
    }
    ServerStatus.Peer peer = peer(id);
    if (peer == null || !peer.linkUp()) {
      return "not connected";
    }
    if (status.leaderId() != status.serverId()) {
      return "up";
    }
    return switch (peer.state()) {
      case "snapshot" -> "receives a snapshot";
      case "stream" ->
          "up, has %s of %s"
              .formatted(Zxid.format(peer.matchZxid()), Zxid.format(status.committedZxid()));
      default -> "connected, but does not follow; see its log";
    };
  }
}
