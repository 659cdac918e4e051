/**
 * The web console: its files, and the JSON API that they call.
 *
 * <p>The console reads a view of the state on threads of its own, so it needs no session and no
 * quorum. It asks the other servers for their connections and their health. It writes through the
 * HTTP API, with the identities of the user.
 *
 * <p>Starting points: {@link io.quorate.server.console.Console}, {@link
 * io.quorate.server.console.Api}, and the file {@code files/app.js}.
 */
@NullMarked
package io.quorate.server.console;

import org.jspecify.annotations.NullMarked;
