/**
 * Service discovery.
 *
 * <ul>
 *   <li><b>Guarantee:</b> at any zxid, an id of a service has at most one owner. A {@link
 *       io.quorate.recipes.discovery.Registration} stays, with its newest data, until it is closed.
 *       A {@link io.quorate.recipes.discovery.Discovery} shows all instances as of one zxid.
 *   <li><b>Disconnect:</b> nothing changes while the session lives. Callers go on with the
 *       instances that they know.
 *   <li><b>Session expiry:</b> the instance is registered again in the next session.
 *   <li><b>Cost:</b> a replicated round trip to register, to update and to close. A change costs
 *       each caller one event and one read.
 * </ul>
 */
@NullMarked
package io.quorate.recipes.discovery;

import org.jspecify.annotations.NullMarked;
