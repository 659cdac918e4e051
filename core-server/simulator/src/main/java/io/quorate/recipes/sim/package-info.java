/**
 * The recipes in the simulator: real recipes on real clients, in the simulated time, network and
 * ensemble of {@code io.quorate.server.sim}, from a seed, on one thread.
 *
 * <p>They are here because recipes can't be seen from the server's tests, while the simulator can
 * be seen from here: this module's tests have those of the server on their class path anyway. All
 * that is used of it is {@link io.quorate.server.sim.Stage}. The history is judged by the checkers
 * of {@code io.quorate.recipes.history}, the same as for real processes.
 *
 * <p>Starting points: {@link io.quorate.recipes.sim.RecipeSimMain} (the command), {@link
 * io.quorate.recipes.sim.Company} (one run), {@link io.quorate.recipes.sim.SimProcess} (what a
 * client lives in).
 */
@NullMarked
package io.quorate.recipes.sim;

import org.jspecify.annotations.NullMarked;
