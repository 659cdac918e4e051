/**
 * What a server reports about itself to clients, probes and operators.
 *
 * <p>Starting points: {@link io.quorate.server.status.NodeStatus}, and {@link
 * io.quorate.server.status.HealthRules} for all decisions about health.
 */
@NullMarked
package io.quorate.server.status;

import org.jspecify.annotations.NullMarked;
