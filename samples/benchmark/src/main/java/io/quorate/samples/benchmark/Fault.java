package io.quorate.samples.benchmark;

/** What happens to the servers in a round. */
enum Fault {
  NONE,
  /** SIGKILL for the leader, and a start when the clients can write again. */
  KILLED,
  /** SIGSTOP for the leader, and SIGCONT when the clients can write again. */
  FROZEN,
  /** SIGTERM for the leader, and a start at once. */
  RESTARTED,
  /** SIGKILL for all servers after the round, and a start at once. */
  ALL_KILLED
}
