/**
 * The replicated table of open sessions, and the leases by which the leader notices silent
 * sessions.
 *
 * <p>Only the node thread changes them. Any thread may read a {@link
 * io.quorate.server.session.SessionsView}. Start with {@link
 * io.quorate.server.session.SessionTable}.
 */
@NullMarked
package io.quorate.server.session;

import org.jspecify.annotations.NullMarked;
