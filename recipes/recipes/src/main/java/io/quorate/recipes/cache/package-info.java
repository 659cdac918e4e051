/**
 * Keeps znodes in memory and follows their changes.
 *
 * <p>A {@link io.quorate.recipes.cache.TreeCache} holds a consistent copy of a whole subtree. A
 * {@link io.quorate.recipes.cache.NearCache} loads single values on demand.
 *
 * <p>While the client is disconnected, the data stays, and {@code age()} tells how outdated it can
 * be. After a lost session, the cache reloads and reports the differences.
 *
 * <p>A tree cache omits {@code .kept} and the receipts of counters. It needs about 200 bytes for
 * each znode besides the path and the data. No event reports a revoked permission, so it rereads
 * everything about every two minutes.
 */
@NullMarked
package io.quorate.recipes.cache;

import org.jspecify.annotations.NullMarked;
