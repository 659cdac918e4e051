package io.quorate.spring;

import io.quorate.recipes.leader.Term;

/**
 * The event that this process is no longer the leader. If the leadership was not lost, the next
 * leader waits for the listeners, however long they take.
 *
 * @param term the term that ends
 */
public record LeaderDeposed(Term term) {}
