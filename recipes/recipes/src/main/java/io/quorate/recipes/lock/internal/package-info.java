/**
 * The lock algorithm, which locks, semaphores and elections share. It is not for applications, and
 * can change in any release.
 *
 * <p>Read it in this order:
 *
 * <ol>
 *   <li>{@code LockQueue} decides who holds a path. Every way to acquire or inspect a lock uses it.
 *   <li>{@code Acquisition} queues one request at the servers, and waits until it is granted.
 *   <li>{@code ZnodeGrant} holds the granted request until it is released or lost.
 *   <li>{@code Cohort} lets all threads of a client share one request for an exclusive lock. A
 *       {@code Turn} passes the lock among them, and {@code Tokens} numbers their grants.
 *   <li>{@code PermitQueue} lets the threads of a client share short uses of permits in turns.
 *   <li>{@code Window} limits the waiting requests of a client for the other recipes.
 *   <li>{@code Break} lets an operator take a lock away from its holder.
 * </ol>
 *
 * <h2>Znodes</h2>
 *
 * <p>Each request is an ephemeral sequential child of the path. Locks, read-write locks and
 * elections share one queue, in which any other ephemeral child whose name ends in ten digits is an
 * exclusive request. Persistent children, such as nested locks, do not count.
 *
 * <ul>
 *   <li>{@code lock-N} or {@code cached-lock-N} is granted when it is first.
 *   <li>{@code write-N} is granted when it is first, and {@code read-N} when only readers are
 *       before it.
 *   <li>{@code permits-3-N} is granted when its three permits and all earlier ones fit into the
 *       limit. The data of the path is the limit, such as {@code 8}. After a reduction, it also has
 *       the largest limit so far, such as {@code 4 8}. The child {@code .kept} preserves the limit
 *       while nobody holds a permit.
 *   <li>{@code participant-RANK-N} takes part in an election, and has the participant's id as data.
 *       At the head of the queue, it queues again if a higher rank waits. It stays out of the queue
 *       while twelve others there outrank it. An unhealthy participant leaves the queue, and reads
 *       it once a second.
 * </ul>
 *
 * <p>The data of other requests is the name of the client. A second line, such as {@code 37
 * waiting}, counts its calls without a request. The line {@code idle} marks an unused cached lock.
 *
 * <h2>Protocol</h2>
 *
 * <ol>
 *   <li>One multi creates the request, its aliases and missing parents, and reads up to 256 names.
 *       The czxid of the request is its first fencing token.
 *   <li>The names decide whether it is granted. Earlier requests can only leave, so an outdated
 *       view never grants too early. But a semaphore needs its limit and the names from the same
 *       zxid, or else a multi that checks the version of the limit.
 *   <li>A waiting lock watches its predecessor, and a reader the nearest earlier writer. After a
 *       deletion, the waiter decides again. After a lost session, it queues again, and never adopts
 *       its old znode.
 *   <li>The holder watches its own znode. A deletion is a loss. Any write is a recall, which asks
 *       the holder to release or the leader to step down.
 *   <li>To release, one multi checks the czxid and deletes the znode and its aliases. The client
 *       retries until that succeeds or the session ends.
 * </ol>
 *
 * <p>Acquiring a free lock and releasing it each cost one replicated round trip.
 *
 * <h2>Aliases</h2>
 *
 * <p>Other libraries wait only for names that they know. So a request for a lock or for leadership
 * has aliases, which carry its data and the numbers directly after it. They count towards a quota.
 *
 * <ul>
 *   <li>Every request has {@code zk.__lock__N} for kazoo, and {@code zk.__WRIT__N} or {@code
 *       zk.__READ__N} for Curator's read-write lock.
 *   <li>Read-write locks and elections also have {@code zk.lock-N} and {@code zk.latch-N} for
 *       Curator's mutex and elections.
 * </ul>
 *
 * <p>If an operator deletes the znode of a holder, the holder deletes its aliases. While it is
 * paused, other libraries wait until its session ends.
 *
 * <h2>Placeholders</h2>
 *
 * <p>A placeholder is a persistent znode with the number of a holder. Later requests wait until it
 * expires.
 *
 * <ul>
 *   <li>{@code ~delay.5000_N} is created with a grant that has a {@code lockDelay}, and a release
 *       deletes it. A waiter that finds it without its holder sets the expiry, here 5,000 ms. Other
 *       libraries ignore this placeholder.
 *   <li>{@code ~hold.lock-N} expires after the {@code minHold} of its grant.
 *   <li>{@code ~broken.lock-N} replaces the holder and its aliases in the transaction that breaks a
 *       lock. The holder can renew its safe time until that commits, so a second write then sets
 *       the expiry to the holder's session timeout. Without that write, the pause is ten minutes
 *       longer.
 * </ul>
 */
@NullMarked
package io.quorate.recipes.lock.internal;

import org.jspecify.annotations.NullMarked;
