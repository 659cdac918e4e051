/**
 * What a server knows about itself: whether it can serve its clients, and how it tells clients,
 * probes and operators.
 *
 * <p>Starting points: {@link io.quorate.server.status.ServerState}, and {@link
 * io.quorate.server.status.HealthRules} for all decisions about health.
 */
@NullMarked
package io.quorate.server.status;

import org.jspecify.annotations.NullMarked;
