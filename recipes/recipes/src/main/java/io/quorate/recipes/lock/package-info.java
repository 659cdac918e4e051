/**
 * Locks, read-write locks and semaphores for processes on different machines. Start with {@link
 * io.quorate.recipes.lock.DistributedLock}.
 *
 * <p>Only one owner at a time holds a lock. Clients take turns, and each serves its own calls in
 * the order of their arrival. A paused holder may not know that it has lost the lock. Protect your
 * writes with the fencing token of the {@link io.quorate.recipes.Grant}.
 *
 * <p>A short disconnect changes nothing. If the session ends, the holder loses the lock, and {@code
 * onLost} is called once. A waiter queues again at the end, until its timeout.
 */
@NullMarked
package io.quorate.recipes.lock;

import org.jspecify.annotations.NullMarked;
