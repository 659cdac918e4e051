package io.quorate.data.internal;

import java.util.List;

/**
 * The status of one server, as reported by this server itself.
 *
 * @param serverId the id of the server
 * @param role leader, follower, observer, looking or unfounded
 * @param leaderId the id of the current leader; -1 if the server knows none
 * @param epoch the current epoch of the server
 * @param serving whether the server accepts sessions
 * @param durableZxid the last entry on its disk
 * @param appliedZxid the last entry that it has applied
 * @param digest a hash of its state. Servers with the same {@code appliedZxid} have the same digest
 * @param snapshotZxid the last entry in its newest snapshot; 0 if there is none
 * @param sessions the number of sessions in the ensemble
 * @param connections the number of client connections to this server
 * @param watches the number of watches on this server
 * @param znodes the number of znodes
 * @param committedZxid the last entry that the server knows to be committed
 * @param leaderZxid the last entry that the leader has committed, as far as the server knows; 0
 *     without a leader
 * @param lagCommands how many committed commands of this epoch the server has not applied yet; -1
 *     without a leader
 * @param lagMillis how long the server has been behind the leader
 * @param logTimeMillis the time of the last applied entry, on the clock of the leader and since
 *     1970
 * @param uptimeMillis the time since the start of the server
 * @param snapshotAgeMillis the age of the last entry in the newest snapshot; -1 if there is none
 * @param stateVersion the version of the state machine that is in force
 * @param stateVersionMax the newest version of the state machine that the server supports
 * @param reason why the server does not accept sessions; empty if it does
 * @param alarm a problem that an operator must solve; empty if there is none
 * @param peers the other servers, in the order of their ids
 * @param members the present members as {@code ID@HOST:PORT}, with their ports for other servers
 * @param clusterId the same for all servers of an ensemble; 0 while the server belongs to none
 * @param startId differs for each start of a server
 * @param membersZxid the entry that has committed {@code members} and their roles
 * @param host the admin port and the certificates of its process
 */
public record ServerStatus(
    int serverId,
    String role,
    int leaderId,
    long epoch,
    boolean serving,
    long durableZxid,
    long appliedZxid,
    long digest,
    long snapshotZxid,
    int sessions,
    int connections,
    int watches,
    long znodes,
    long committedZxid,
    long leaderZxid,
    long lagCommands,
    long lagMillis,
    long logTimeMillis,
    long uptimeMillis,
    long snapshotAgeMillis,
    int stateVersion,
    int stateVersionMax,
    String reason,
    String alarm,
    List<Peer> peers,
    List<String> members,
    long clusterId,
    long startId,
    long membersZxid,
    Host host) {

  /**
   * Copies the lists.
   *
   * @param serverId the id of the server
   * @param role leader, follower, observer, looking or unfounded
   * @param leaderId the id of the current leader; -1 if the server knows none
   * @param epoch the current epoch of the server
   * @param serving whether the server accepts sessions
   * @param durableZxid the last entry on its disk
   * @param appliedZxid the last entry that it has applied
   * @param digest a hash of its state. Servers with the same {@code appliedZxid} have the same
   *     digest
   * @param snapshotZxid the last entry in its newest snapshot; 0 if there is none
   * @param sessions the number of sessions in the ensemble
   * @param connections the number of client connections to this server
   * @param watches the number of watches on this server
   * @param znodes the number of znodes
   * @param committedZxid the last entry that the server knows to be committed
   * @param leaderZxid the last entry that the leader has committed, as far as the server knows; 0
   *     without a leader
   * @param lagCommands how many committed commands of this epoch the server has not applied yet; -1
   *     without a leader
   * @param lagMillis how long the server has been behind the leader
   * @param logTimeMillis the time of the last applied entry, on the clock of the leader and since
   *     1970
   * @param uptimeMillis the time since the start of the server
   * @param snapshotAgeMillis the age of the last entry in the newest snapshot; -1 if there is none
   * @param stateVersion the version of the state machine that is in force
   * @param stateVersionMax the newest version of the state machine that the server supports
   * @param reason why the server does not accept sessions; empty if it does
   * @param alarm a problem that an operator must solve; empty if there is none
   * @param peers the other servers, in the order of their ids
   * @param members the present members as {@code ID@HOST:PORT}, with their ports for other servers
   * @param clusterId the same for all servers of an ensemble; 0 while the server belongs to none
   * @param startId differs for each start of a server
   * @param membersZxid the entry that has committed {@code members} and their roles
   * @param host the admin port and the certificates of its process
   */
  public ServerStatus {
    peers = List.copyOf(peers);
    members = List.copyOf(members);
  }

  /**
   * What a server knows about another one.
   *
   * @param serverId the id of the other server
   * @param role voter or observer
   * @param linkUp whether the two servers are connected
   * @param state how the leader sends the log to this server: none, asked, snapshot or stream.
   *     Other servers than the leader report none
   * @param counts whether the votes and acknowledgements of this server count. They do not if it
   *     has lost its data, until it has joined again
   * @param matchZxid the last entry that this server has acknowledged to the leader; 0 if unknown
   * @param ackAgeMillis the time since the leader last received a message from it; -1 if unknown
   */
  public record Peer(
      int serverId,
      String role,
      boolean linkUp,
      String state,
      boolean counts,
      long matchZxid,
      long ackAgeMillis) {}

  /**
   * The facts about the process of a server.
   *
   * @param adminPort 0 if it has none
   * @param adminUsesTls whether that port accepts TLS
   * @param certificateExpiryMillis when its first certificate or its authority expires, since 1970;
   *     0 without TLS
   * @param commit the commit of its build; empty if the server does not report it
   */
  public record Host(
      int adminPort, boolean adminUsesTls, long certificateExpiryMillis, String commit) {
    /** A process without an admin port and without TLS. */
    public static final Host NONE = new Host(0, false, 0, "");
  }
}
