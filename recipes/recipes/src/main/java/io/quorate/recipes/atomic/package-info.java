/**
 * Counters and values that several processes update atomically, and unique ids. See {@link
 * io.quorate.recipes.atomic.DistributedLong}, {@link io.quorate.recipes.atomic.DistributedValue}
 * and {@link io.quorate.recipes.atomic.IdAllocator}.
 */
@NullMarked
package io.quorate.recipes.atomic;

import org.jspecify.annotations.NullMarked;
