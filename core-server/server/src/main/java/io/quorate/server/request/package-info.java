/**
 * The requests of clients: sessions, order, reads, writes, watches and replies. Independent of the
 * protocol.
 *
 * <p>No Netty, no I/O. All classes are confined to the event loop that runs the node.
 *
 * <p>Starting points: {@link io.quorate.server.request.RequestPath}, {@link
 * io.quorate.server.request.ClientConnection}.
 *
 * <h2>Expensive writes</h2>
 *
 * <p>A change copies its znode, so a small request can cause much work. A multi may cause at most
 * 16 MiB of work, which is the sum of these sizes:
 *
 * <ul>
 *   <li>the ACL of each znode that it creates or changes
 *   <li>the data of each znode whose ACL or expiry it changes
 *   <li>eight times the bytes beyond 256 of each distinct ACL that it checks, and of each ACL that
 *       it sets
 *   <li>1 KiB for each identity of the client beyond nine, if an ACL names them all with the scheme
 *       {@code auth}
 *   <li>at least 2 KiB for each znode that a history records, and more for a deep path
 * </ul>
 *
 * <p>The server also estimates the work of each unanswered write. It allows 64 MiB in total, in
 * equal shares for the connections that write. When a connection has used its share, its further
 * requests wait. {@code ExpensiveWrites} adds a limit for all connections together.
 *
 * <p>A write whose znodes grow while it is in flight still counts as cheap, so many connections can
 * exceed the total. These limits do not guarantee waits below one second.
 *
 * <h2>Memory</h2>
 *
 * <p>{@code Resources} divides the memory budget among the clients. These parts of the budget have
 * their own limits, each of at most 64 MiB:
 *
 * <ul>
 *   <li>Unprocessed requests may use 1/8. Then the server stops reading from their clients.
 *   <li>Requests that wait for their answer may use 1/8. Further ones are refused, and at twice the
 *       limit the server closes their connections.
 *   <li>The watch events of one log entry may use 1/16. The server closes clients with more events,
 *       and they get the events after they reconnect.
 *   <li>The data and names in these events may use 1/16. Further events carry none, and their
 *       clients read.
 * </ul>
 *
 * <p>Views may use the free part of the budget plus 1/8. Beyond that, the server closes the oldest
 * view, and never refuses a write for it.
 */
@NullMarked
package io.quorate.server.request;

import org.jspecify.annotations.NullMarked;
