/**
 * Leader election. Each participant has a {@link io.quorate.recipes.leader.LeaderLatch}. One at a
 * time leads, in the order in which they came.
 *
 * <ul>
 *   <li><b>Guarantee:</b> at any zxid at most one participant leads, and fencing tokens grow. No
 *       other one is elected before {@code safeUntil}. Calls of {@code onElected} and {@code
 *       onDeposed} strictly alternate.
 *   <li><b>Disconnect:</b> the leader stays while its session lives.
 *   <li><b>Session expiry:</b> the term is lost. Once {@code onDeposed} has returned, the
 *       participant queues again, at the end.
 *   <li><b>Cost:</b> one replicated round trip to queue, one to step down; one participant wakes.
 * </ul>
 */
@NullMarked
package io.quorate.recipes.leader;

import org.jspecify.annotations.NullMarked;
