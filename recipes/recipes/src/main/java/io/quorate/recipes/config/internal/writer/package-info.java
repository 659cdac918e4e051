/** The side of the client that drives a rollout. {@code RolloutMachine} decides. */
@NullMarked
package io.quorate.recipes.config.internal.writer;

import org.jspecify.annotations.NullMarked;
