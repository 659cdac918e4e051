/**
 * The replicated table of open sessions, and the leases by which the leader notices silent
 * sessions.
 *
 * <p>Only the node thread changes them. Any thread may read a {@link
 * io.quorate.server.session.SessionsView}. Start with {@link
 * io.quorate.server.session.SessionTable}.
 *
 * <p>A server stores the answer to each write until the client confirms it, up to 256 MiB for all
 * sessions. One session can use at most 1/8 of the free part. It can always use its share, which is
 * 64 MiB divided by the number of sessions, and at least 512 bytes. A client that confirms nothing
 * therefore blocks only itself.
 */
@NullMarked
package io.quorate.server.session;

import org.jspecify.annotations.NullMarked;
