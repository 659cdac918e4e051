package io.quorate.recipes.config;

/**
 * One version of a configuration.
 *
 * @param version the version of the znode
 * @param storedMillis when it was written, by the wall clock of the leader. It is 0 if the time is
 *     unknown, because the writer kept no history
 * @param bytes the size of its value
 */
public record Revision(long version, long storedMillis, int bytes) {}
