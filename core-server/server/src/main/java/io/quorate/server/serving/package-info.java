/**
 * The live state of a server: the applied log, and whether the server can serve its clients. The
 * node changes this state, and the handlers of requests read it.
 *
 * <p>Starting point: {@link io.quorate.server.serving.ServerState}.
 */
@NullMarked
package io.quorate.server.serving;

import org.jspecify.annotations.NullMarked;
