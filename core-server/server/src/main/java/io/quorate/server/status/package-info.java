/**
 * What a server knows about itself: whether it can serve its clients, and how it tells clients,
 * probes and operators.
 *
 * <p>Starting point: {@link io.quorate.server.status.ServerState}.
 */
@NullMarked
package io.quorate.server.status;

import org.jspecify.annotations.NullMarked;
