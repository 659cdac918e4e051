/**
 * Copies of znodes in this process.
 *
 * <p>A {@link io.quorate.recipes.cache.TreeCache} has a whole subtree, always as of one zxid. A
 * {@link io.quorate.recipes.cache.NearCache} has the values that were asked for lately.
 *
 * <ul>
 *   <li><b>Disconnect:</b> the data stays, and {@code age()} grows.
 *   <li><b>Session expiry:</b> a tree cache reads everything again, and tells what has changed. A
 *       near cache drops its values.
 *   <li><b>Cost:</b> a change below the path costs one event, and in a tree cache one read.
 * </ul>
 *
 * <p>{@link io.quorate.recipes.cache.LocalCopy} is the part that tree caches, configurations,
 * groups and discovery have in common. It is made on {@code SubtreeFollower}.
 */
@NullMarked
package io.quorate.recipes.cache;

import org.jspecify.annotations.NullMarked;
