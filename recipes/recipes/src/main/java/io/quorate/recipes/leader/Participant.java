package io.quorate.recipes.leader;

/**
 * A leader or a waiting participant of an election.
 *
 * @param id as given; not necessarily unique
 * @param fencingToken of its term, or of its next term if it does not lead
 * @param sessionId its session; it leaves the election when the session ends
 */
public record Participant(String id, long fencingToken, long sessionId) {}
