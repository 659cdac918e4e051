/**
 * Answers DNS queries for the services that an operator exposes.
 *
 * <p>{@code ZoneReader} copies the instances from a view of the state into an immutable {@code
 * Zone}, a few times a second. {@code Responder} answers from that copy on a thread of its own, so
 * a query never reaches the node. {@link io.quorate.server.dns.DnsServer} has the sockets.
 */
@NullMarked
package io.quorate.server.dns;

import org.jspecify.annotations.NullMarked;
