/**
 * Runs real recipes on real clients in the simulated time, network and ensemble of {@code
 * io.quorate.server.sim}. A run uses one seed and one thread.
 *
 * <p>This package uses the simulator only through {@link io.quorate.server.sim.SimEnvironment}. The
 * checkers of {@code io.quorate.recipes.history} examine the history, as they do for real
 * processes.
 *
 * <p>Start with {@link io.quorate.recipes.sim.RecipeSimMain} (the command), {@link
 * io.quorate.recipes.sim.RecipeWorkload} (one run) and {@link io.quorate.recipes.sim.SimProcess}
 * (the process of a client).
 */
@NullMarked
package io.quorate.recipes.sim;

import org.jspecify.annotations.NullMarked;
