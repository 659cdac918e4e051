/**
 * The lock algorithm, which locks, semaphores, elections and barriers share. It is not for
 * applications, and can change in any release.
 *
 * <p>Read it in this order:
 *
 * <ol>
 *   <li>{@code LockQueue} decides who holds a path. Every way to acquire or inspect a lock uses it.
 *   <li>{@code Acquisition} queues one request at the servers, and waits until it is granted.
 *   <li>{@code ZnodeGrant} holds the granted request until it is released or lost.
 *   <li>{@code Cohort} lets all threads of a client share one request for an exclusive lock. A
 *       {@code Turn} passes the lock among them, and {@code Tokens} numbers their grants.
 *   <li>{@code Window} limits the waiting requests of a client for the other recipes.
 *   <li>{@code Break} lets an operator take a lock away from its holder.
 * </ol>
 */
@NullMarked
package io.quorate.recipes.internal.lock;

import org.jspecify.annotations.NullMarked;
