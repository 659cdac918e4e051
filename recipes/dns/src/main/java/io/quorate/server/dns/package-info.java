/**
 * Answers DNS queries for the services that an operator exposes.
 *
 * <p>{@code ZoneReader} copies the instances from a view of the state into an immutable {@code
 * Zone}, a few times a second. {@code Responder} answers from that copy on a thread of its own, so
 * a query never reaches the node. {@link io.quorate.server.dns.DnsServer} has the sockets.
 *
 * <p>A forged sender must not turn the server against a victim. So there is no recursion, and a UDP
 * response has at most 1,232 bytes. Each address gets 100 UDP responses a second that exceed four
 * times the size of their query, and further ones are truncated. A service that is not exposed gets
 * the same answer as a name that does not exist.
 *
 * <p>SRV weights are multiplied by 256, because HAProxy divides them by 256. If a weight exceeds
 * 255, all weights of the service are scaled to at most 65,535.
 */
@NullMarked
package io.quorate.server.dns;

import org.jspecify.annotations.NullMarked;
