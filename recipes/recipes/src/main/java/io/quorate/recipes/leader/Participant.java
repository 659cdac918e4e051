package io.quorate.recipes.leader;

/**
 * A leader or a waiting participant of an election.
 *
 * @param id as given; not necessarily unique
 * @param fencingToken of its term. For a waiting participant, it is a lower bound for its next term
 * @param sessionId its session; it leaves the election when the session ends
 */
public record Participant(String id, long fencingToken, long sessionId) {}
