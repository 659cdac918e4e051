/**
 * Transactions in a relational database that refuse the late writes of an earlier lock holder:
 * {@link io.quorate.recipes.jdbc.FencedTransactions}.
 */
@NullMarked
package io.quorate.recipes.jdbc;

import org.jspecify.annotations.NullMarked;
