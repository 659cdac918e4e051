package io.quorate.recipes;

/**
 * A request for a lock, for permits or for leadership, as an observer sees it.
 *
 * @param kind for people: {@code lock}, {@code read}, {@code write}, {@code leadership}, or a
 *     number of permits such as {@code 3 permits}
 * @param granted whether the client holds what it requested. If not, it waits
 * @param client the requesting client. In an election, its name is the id of the participant
 */
public record LockRequest(String kind, boolean granted, LockHolder client) {
  /** The kind of a request in an election. */
  public static final String LEADERSHIP = "leadership";
}
