/**
 * Latches and barriers, which let processes wait for each other. See {@link
 * io.quorate.recipes.barrier.DistributedCountDownLatch}, {@link
 * io.quorate.recipes.barrier.DistributedBarrier} and {@link
 * io.quorate.recipes.barrier.DistributedDoubleBarrier}.
 */
@NullMarked
package io.quorate.recipes.barrier;

import org.jspecify.annotations.NullMarked;
