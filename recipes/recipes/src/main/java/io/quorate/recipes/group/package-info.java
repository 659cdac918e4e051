/**
 * Persistent nodes, groups and partitioners.
 *
 * <ul>
 *   <li><b>Guarantee:</b> a {@link io.quorate.recipes.group.PersistentNode} exists with its newest
 *       value until it is closed. A {@link io.quorate.recipes.group.Group} shows all members as of
 *       one zxid. An item of a {@link io.quorate.recipes.group.SetPartitioner} never has two
 *       owners.
 *   <li><b>Disconnect:</b> nothing changes while the session lives.
 *   <li><b>Session expiry:</b> the znodes of the process are created again in the next session. Its
 *       items are lost, and it takes items again.
 *   <li><b>Cost:</b> one replicated round trip to join, to change a value, to leave, to take an
 *       item and to give it up. Each member reads what has changed.
 * </ul>
 */
@NullMarked
package io.quorate.recipes.group;

import org.jspecify.annotations.NullMarked;
