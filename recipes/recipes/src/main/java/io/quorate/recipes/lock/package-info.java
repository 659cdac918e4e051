/**
 * Locks, read-write locks and semaphores.
 *
 * <ul>
 *   <li><b>Guarantee:</b> at any zxid, a lock has at most one owner. Tokens strictly increase. No
 *       other client gets the lock before {@code safeUntil}.
 *   <li><b>Disconnect:</b> nothing changes while the session lives.
 *   <li><b>Session expiry:</b> a grant is lost, with one call of {@code onLost}. A waiting request
 *       queues again at the end, until its timeout.
 *   <li><b>Fairness:</b> first come, first served.
 *   <li><b>Cost:</b> one round trip for a free lock, and one for its release. A release wakes one
 *       waiter.
 * </ul>
 *
 * <p>Start with {@link io.quorate.recipes.lock.DistributedLock}, then read {@link
 * io.quorate.recipes.internal.Acquisition}.
 */
@NullMarked
package io.quorate.recipes.lock;

import org.jspecify.annotations.NullMarked;
