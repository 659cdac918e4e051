/**
 * Finds the watches that a change fires. Watches are not replicated: each server has those of its
 * own connections. Confined to the node thread. Start with {@link
 * io.quorate.server.watch.WatchRegistry}.
 */
@NullMarked
package io.quorate.server.watch;

import org.jspecify.annotations.NullMarked;
