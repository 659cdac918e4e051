/**
 * Recipes that show which processes are running, and divide work among them.
 *
 * <ul>
 *   <li>A {@link io.quorate.recipes.group.PersistentNode} keeps a znode while its process runs.
 *   <li>A {@link io.quorate.recipes.group.Group} lists such znodes, and waits for a number of them.
 *   <li>A {@link io.quorate.recipes.group.SetPartitioner} gives each item, such as a shard, to one
 *       member.
 * </ul>
 *
 * <p>A short disconnect changes nothing. If the session ends, the process loses its items. It
 * creates its znodes again in the next session, and takes new items.
 *
 * <h2>Znodes</h2>
 *
 * <p>A persistent node watches its znode. If the next session begins before the old one has
 * expired, one multi replaces the znode, so nobody sees it missing.
 */
@NullMarked
package io.quorate.recipes.group;

import org.jspecify.annotations.NullMarked;
