package io.quorate.spring;

import io.quorate.recipes.leader.Term;

/**
 * The event that this process has become the leader.
 *
 * @param term can be over when a listener gets the event; a {@link LeaderDeposed} then follows
 */
public record LeaderElected(Term term) {}
