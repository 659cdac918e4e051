/**
 * Caches that keep znodes in memory and follow their changes.
 *
 * <p>A {@link io.quorate.recipes.cache.TreeCache} holds a consistent copy of a whole subtree. A
 * {@link io.quorate.recipes.cache.NearCache} loads single values on demand.
 *
 * <p>While the client is disconnected, the data stays, and {@code age()} tells how outdated it can
 * be. After a lost session, a tree cache reloads and reports the differences, and a near cache is
 * emptied.
 */
@NullMarked
package io.quorate.recipes.cache;

import org.jspecify.annotations.NullMarked;
