/**
 * Finds replicas with different states. It compares digests after the same entry, and a server in
 * the minority rebuilds its state.
 *
 * <p>Pure. Confined to the node thread. The node acts on the decisions: it sends the messages,
 * stops if its state is wrong, and takes no proposals while no majority agrees.
 *
 * <p>Starting point: {@link io.quorate.server.divergence.DigestExchange}.
 */
@NullMarked
package io.quorate.server.divergence;

import org.jspecify.annotations.NullMarked;
