package io.quorate.recipes;

/**
 * A request for a lock, for permits or for leadership, as an observer sees it.
 *
 * @param kind for people: {@code lock}, {@code read}, {@code write}, {@code leadership}, or a
 *     number of permits such as {@code 3 permits}
 * @param granted whether the client holds what it requested. If not, it waits
 * @param client the requesting client. In an election, its name is the id of the participant
 * @param library the library that made the request, judging by the name of its znode: {@code
 *     Quorate}, {@code Curator}, {@code kazoo}, {@code go-zookeeper} or {@code unknown}
 * @param warning explains why this request and another one on the path may hold it at the same
 *     time, or cannot work together. Empty if there is no such request
 */
public record LockRequest(
    String kind, boolean granted, LockHolder client, String library, String warning) {
  /** The {@link #library} of Quorate's own requests. */
  public static final String QUORATE = "Quorate";

  /** The kind of a request in an election. */
  public static final String LEADERSHIP = "leadership";

  /**
   * Describes a request of Quorate without a warning.
   *
   * @param kind see {@link #kind}
   * @param granted whether the client holds what it requested
   * @param client the requesting client
   */
  public LockRequest(String kind, boolean granted, LockHolder client) {
    this(kind, granted, client, QUORATE, "");
  }
}
