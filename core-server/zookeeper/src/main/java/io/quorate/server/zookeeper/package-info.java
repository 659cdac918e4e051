/**
 * The server side of ZooKeeper's protocol. It translates the requests of ZooKeeper's clients into
 * messages of the native protocol, and the answers back.
 *
 * <p>Starting point: {@link io.quorate.server.zookeeper.ZooKeeperConnection}.
 *
 * <h2>Differences from ZooKeeper</h2>
 *
 * <p>{@code docs/protocol-zookeeper.md} lists the common differences. These are the rare ones, and
 * the reasons:
 *
 * <ul>
 *   <li>A move to another server creates a log entry, and the session keeps its timeout. All
 *       servers must know the place and the timeout of a session.
 *   <li>Session passwords are random, so nobody else can take a session over. Imported sessions are
 *       the exception.
 *   <li>A watch on an unreadable znode stays set, because the client believes that it still has it.
 *   <li>ACLs always accept the schemes {@code x509} and {@code sasl}, because all servers must give
 *       the same answer.
 *   <li>If a login is required, a session begins or moves only with the login. Strangers must not
 *       fill the log.
 *   <li>Requests that are internal to ZooKeeper fail with -6 and close the connection, because they
 *       need no permission.
 *   <li>All reads of a multi see the same state, except for the names of children after the first
 *       10,000.
 *   <li>A delete removes up to about 10,000 hidden children with their parent, or two in a multi.
 *       Their names begin with {@code .quorate-}.
 *   <li>A lack of memory or disk space gives -1, because kazoo and the C client fail on unknown
 *       numbers. A write that is in progress when the disks fill up gives -7.
 *   <li>A server that started without a quorum rejects read-only clients, because it does not know
 *       which of its last entries are committed.
 * </ul>
 *
 * <h2>Quotas</h2>
 *
 * <ul>
 *   <li>In a multi, each operation counts the previous ones, so a multi cannot bypass a limit.
 *   <li>Deletes work in a subtree that exceeds its quota.
 *   <li>Without authentication, setting an enforced hard limit needs ADMIN on each znode of the
 *       subtree, which may have about 10,000 znodes. A hard limit on {@code /}, or on an open child
 *       of it, needs an operator or an admin. Otherwise a client could stop the writes of others.
 *   <li>{@code zookeeper_stats} has the current size, and needs READ on the subtree.
 *   <li>Invalid text in {@code zookeeper_limits} means no limit.
 * </ul>
 */
@NullMarked
package io.quorate.server.zookeeper;

import org.jspecify.annotations.NullMarked;
