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
 */
@NullMarked
package io.quorate.server.node;

import org.jspecify.annotations.NullMarked;
