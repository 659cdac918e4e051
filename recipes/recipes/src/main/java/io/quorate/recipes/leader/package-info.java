/**
 * Leader election, which picks one of several processes to run a job. Each process starts a {@link
 * io.quorate.recipes.leader.LeaderLatch}.
 *
 * <p>One participant leads at a time, and healthy ones are preferred. A paused leader may not know
 * that it has been replaced. Protect your writes with the fencing token of the {@link
 * io.quorate.recipes.leader.Term}.
 *
 * <p>A short disconnect changes nothing. If the session ends, the leader is deposed. It queues
 * again at the end after {@code onDeposed} has returned.
 */
@NullMarked
package io.quorate.recipes.leader;

import org.jspecify.annotations.NullMarked;
