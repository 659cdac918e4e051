/**
 * The web console: its files, and the JSON API that they call.
 *
 * <p>The console reads a view of the state on threads of its own, so it needs no session and no
 * quorum. It asks the other servers for their connections and their health. It writes through the
 * HTTP API, with the identities of the user.
 *
 * <p>It recognizes locks and elections by the names of their requests. A service has the JSON of an
 * instance or the report of a caller, or is an empty znode directly below {@code /services}. A
 * configuration has a history, or an ancestor named {@code config}. This only affects the display:
 * an existing znode is edited as a release only if its history is on.
 *
 * <p>A change has no difference to show if the journal did not keep its data. That applies to
 * values above 32 KiB, and to znodes that expired or ended with their session. It also applies if
 * the transaction sets an access control list or has already replaced 1 MiB, or if the audit log
 * was behind by more than a quarter of the journal.
 *
 * <p>The server drives a rollout in a session with the identities of the user. Other users and
 * servers read its progress from the tree while it runs.
 *
 * <p>Starting points: {@link io.quorate.server.console.Console}, {@link
 * io.quorate.server.console.Api}, and the file {@code files/app.js}.
 */
@NullMarked
package io.quorate.server.console;

import org.jspecify.annotations.NullMarked;
