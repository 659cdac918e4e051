/**
 * Transactions in a relational database that refuse the late writes of an earlier lock holder:
 * {@link io.quorate.recipes.jdbc.FencedTransactions}.
 *
 * <h2>The table</h2>
 *
 * <p>The column {@code path} of {@code quorate_fence} holds the path of the lock. A path gets a
 * different key if it has more than 255 characters, a space, a {@code #} or a character outside
 * ASCII. That key starts with the first 190 characters, with {@code _} for each such character. It
 * ends with {@code #} and the SHA-256 hash of the path.
 *
 * <p>On first use, two trial rows are written and rolled back. A table is refused if it lacks the
 * primary key, ignores case, truncates values or has no transactions.
 *
 * <p>The methods {@code open} and {@code check} never create the table, because MySQL, MariaDB and
 * H2 would commit the caller's transaction.
 *
 * <h2>Tested databases</h2>
 *
 * <p>The tests use PostgreSQL 15, MariaDB 10.11, MySQL 9.6, SQLite 3.49 and H2 2.3. The statements
 * need {@code SKIP LOCKED}, which came with MariaDB 10.6, MySQL 8.0 and H2 2.2.
 */
@NullMarked
package io.quorate.recipes.jdbc;

import org.jspecify.annotations.NullMarked;
