/**
 * The statements behind {@code FencedTransactions}, {@code Outbox} and their use in Spring. Not for
 * applications. Begin with {@link io.quorate.recipes.jdbc.internal.Fence}. ADR 0057 has the format
 * of the table of locks, and ADR 0059 that of the tables of queues. The libraries for Python and
 * Node follow the same rules.
 */
@NullMarked
package io.quorate.recipes.jdbc.internal;

import org.jspecify.annotations.NullMarked;
