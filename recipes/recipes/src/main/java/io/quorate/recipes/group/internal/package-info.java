/**
 * The znodes of a partitioner, which the command line and the console read too.
 *
 * <ul>
 *   <li>{@code partition-items} has the names of the items, one in each line.
 *   <li>{@code member-ID} is ephemeral, and has the health of the member.
 *   <li>{@code limit-ID} is ephemeral. A member whose listener has failed stores there how many
 *       items it wants at most.
 *   <li>{@code item-NAME} is ephemeral, and has the id of the owner. Its czxid is the fencing
 *       token.
 * </ul>
 *
 * <p>There is no leader. Each member computes its share with {@code Division}. A member with too
 * many items gives up its newest ones, and a member with too few takes free ones. It owns an item
 * once it has created the znode, so different views can at worst make an attempt fail.
 */
@NullMarked
package io.quorate.recipes.group.internal;

import org.jspecify.annotations.NullMarked;
