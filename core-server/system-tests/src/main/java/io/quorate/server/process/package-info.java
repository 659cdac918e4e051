/**
 * Tests that run servers as separate processes, kill them while clients write, and check the
 * guarantees from outside.
 *
 * <p>Start with {@link io.quorate.server.process.KillRounds}.
 */
@NullMarked
package io.quorate.server.process;

import org.jspecify.annotations.NullMarked;
