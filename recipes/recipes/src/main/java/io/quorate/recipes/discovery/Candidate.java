package io.quorate.recipes.discovery;

/**
 * An instance that a {@link Strategy} can pick.
 *
 * @param instance the instance
 * @param outstanding the number of its open picks
 */
public record Candidate(Instance instance, int outstanding) {}
