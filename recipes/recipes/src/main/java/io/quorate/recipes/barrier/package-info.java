/**
 * Latches and barriers.
 *
 * <p>Starting points: {@link io.quorate.recipes.barrier.DistributedCountDownLatch} for users,
 * {@link io.quorate.recipes.barrier.ZnodeWait} for the implementation.
 */
@NullMarked
package io.quorate.recipes.barrier;

import org.jspecify.annotations.NullMarked;
