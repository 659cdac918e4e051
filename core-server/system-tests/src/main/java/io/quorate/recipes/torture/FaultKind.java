package io.quorate.recipes.torture;

/** The faults that a torture run injects. A fault of a client process also hits its rivals. */
enum FaultKind {
  /** SIGKILL for the leader, which is restarted later. */
  KILL_LEADER,
  /** SIGKILL for a follower. */
  KILL_FOLLOWER,
  /** SIGKILL of all servers at once. */
  KILL_ALL_SERVERS,
  /** SIGSTOP for the leader, then SIGCONT. */
  STOP_LEADER,
  /** SIGKILL for a client process, which is restarted later with the same ids. */
  KILL_CLIENTS,
  /** SIGSTOP for a client process, for less than the session timeout. */
  STOP_CLIENTS,
  /** SIGSTOP for a client process, for longer than the session timeout. */
  STOP_CLIENTS_LONG,
  /** A client process and one server cannot reach each other. */
  CUT_CLIENTS_FROM_SERVER,
  /**
   * Requests from a client process to one server are dropped, but that server's messages still
   * arrive.
   */
  CUT_REQUESTS,
  /** A client process cannot reach any server. */
  CUT_CLIENTS,
  /** Two servers do not reach each other; both reach the third. */
  CUT_SERVERS,
  /** One direction between two servers is blocked. */
  CUT_SERVERS_ONE_WAY,
  /** The leader is cut off from the other servers, but not from the clients. */
  ISOLATE_LEADER,
  /** All connections of a client process are reset. */
  RESET_CLIENTS,
  /** SIGSTOP for Python while it has a grant, for longer than the session timeout. */
  STOP_PYTHON,
  /** The same for Node. */
  STOP_NODE,
  /** The same for {@code quorate lock}, but not for its command. */
  STOP_QUORATE_LOCK,
  /** The same for {@code quorate elect}, but not for its command. */
  STOP_QUORATE_ELECT,
  /** SIGKILL for one of the rivals while it has a grant. */
  KILL_RIVAL;

  /** Whether it waits for a grant before it begins. Other faults could prevent the grant. */
  boolean awaitsGrant() {
    return compareTo(STOP_PYTHON) >= 0;
  }
}
