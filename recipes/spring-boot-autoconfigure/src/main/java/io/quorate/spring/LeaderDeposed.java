package io.quorate.spring;

import io.quorate.recipes.leader.Term;

/**
 * The event that this process is no longer the leader. If the leadership was not lost, the next
 * leader waits for the listeners, at most the hand-over time.
 *
 * @param term the term that ends
 */
public record LeaderDeposed(Term term) {}
