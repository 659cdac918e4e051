package io.quorate.recipes;

import java.time.Duration;

/**
 * A grant that this process holds, for display.
 *
 * @param path see {@link Grant#path}
 * @param fencingToken see {@link Grant#fencingToken}
 * @param heldFor the time since it was granted
 */
public record GrantInfo(String path, long fencingToken, Duration heldFor) {}
