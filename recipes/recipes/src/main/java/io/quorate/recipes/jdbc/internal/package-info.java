/**
 * The statements behind {@code FencedTransactions} and Spring's {@code Fenced}. Not for
 * applications. Begin with {@link io.quorate.recipes.jdbc.internal.Fence}. ADR 0057 has the format
 * of the table and the reasons. The libraries for Python and Node follow the same rules.
 */
@NullMarked
package io.quorate.recipes.jdbc.internal;

import org.jspecify.annotations.NullMarked;
