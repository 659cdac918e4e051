package io.quorate.recipes.config;

/**
 * One version of a configuration.
 *
 * @param version the version of the znode
 * @param storedMillis when it was written, by the wall clock of the leader. If its writer kept no
 *     history, an earlier version has the time of the next write
 * @param bytes the size of its value
 */
public record Revision(long version, long storedMillis, int bytes) {}
