package io.quorate.recipes.torture;

/** What can go wrong. */
enum FaultKind {
  /** SIGKILL of the server that leads; started again later. */
  KILL_LEADER,
  /** SIGKILL of a server that does not lead. */
  KILL_FOLLOWER,
  /** SIGKILL of all servers at once. */
  KILL_ALL_SERVERS,
  /** SIGSTOP of the server that leads, then SIGCONT. */
  STOP_LEADER,
  /** SIGKILL of a process of clients; started again later, with the same ids. */
  KILL_CLIENTS,
  /** SIGSTOP of a process of clients, shorter than its sessions live. */
  STOP_CLIENTS,
  /** The same for longer than its sessions live. */
  STOP_CLIENTS_LONG,
  /** A process of clients and one server do not reach each other. */
  CUT_CLIENTS_FROM_SERVER,
  /** Requests of a process of clients vanish at one server, whose messages arrive. */
  CUT_REQUESTS,
  /** A process of clients reaches no server. */
  CUT_CLIENTS,
  /** Two servers do not reach each other; both reach the third. */
  CUT_SERVERS,
  /** Of two servers one does not reach the other. */
  CUT_SERVERS_ONE_WAY,
  /** The server that leads reaches no other, but clients. */
  ISOLATE_LEADER,
  /** All connections of a process of clients end. */
  RESET_CLIENTS
}
