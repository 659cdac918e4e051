/**
 * The driver: the only place where the effects of the core are executed.
 *
 * <p>{@link io.quorate.server.node.Node} is single-threaded and has no thread, clock or random
 * source of its own, so that the simulator drives it as {@link io.quorate.server.node.NodeRunner}
 * does. Classes without a thread of their own are confined to the event loop, see {@code
 * docs/threads.md}.
 *
 * <p>Starting points: {@link io.quorate.server.node.Node} for a turn, {@code ReplicaDriver} for the
 * effects, {@link io.quorate.server.node.StorageWorker} for the log.
 *
 * <h2>A planned stop</h2>
 *
 * <ol>
 *   <li>The server accepts no new sessions, and {@code /ready} returns 503.
 *   <li>If it leads, it commits its entries, steps down, votes for a successor, and waits until
 *       that one serves.
 *   <li>It accepts no more requests, and answers those that it has accepted.
 *   <li>It closes each connection after the last answer, and exits.
 * </ol>
 *
 * <p>The server skips the second step if the other reachable voters are not a majority. Without a
 * leader, it closes at once. If another server or a disk hangs, it gives up the handover after 2
 * seconds.
 */
@NullMarked
package io.quorate.server.node;

import org.jspecify.annotations.NullMarked;
