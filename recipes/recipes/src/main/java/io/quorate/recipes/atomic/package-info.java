/**
 * Numbers and values that several processes update atomically, and unique ids.
 *
 * <p>Starting points: {@link io.quorate.recipes.atomic.DistributedLong} for users, {@link
 * io.quorate.recipes.atomic.AtomicZnode} for the implementation.
 */
@NullMarked
package io.quorate.recipes.atomic;

import org.jspecify.annotations.NullMarked;
