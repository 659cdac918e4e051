/**
 * The replicated log: founding, election, discovery, synchronization, broadcast. Zab as a pure step
 * function.
 *
 * <p>{@code Replica.step(input, now)} returns effects. The driver executes them in this order and
 * reports when they are complete. No clock, thread, random source of its own, file, socket or
 * logger. Confined to the node thread.
 *
 * <p>Starting points: {@link io.quorate.server.replication.Input}, {@link
 * io.quorate.server.replication.Effect}, then {@code Replica}.
 *
 * <h2>Positions in the log</h2>
 *
 * <p>A position is a zxid. Two servers with the same zxid and the same chain hash have the same log
 * up to there.
 *
 * <pre>
 *   base &lt;= snapshot &lt;= delivered &lt;= committed &lt;= last
 *           snapshot &lt;= durable &lt;= last
 *
 *   base       The log begins after this entry. 0 if nothing was purged.
 *   snapshot   The newest intact snapshot is the state after this entry.
 *   delivered  The last entry that was passed to the state machine.
 *   committed  The last entry that is known to be committed.
 *   durable    This entry and all entries before it are synced and readable.
 *   last       The last entry that was passed to the log thread. Elections compare it.
 * </pre>
 *
 * <ul>
 *   <li>After a restart, delivered and committed start at snapshot.
 *   <li>The highest of base, snapshot and committed is the <i>floor</i>. Entries up to the floor
 *       are never cut from the log.
 *   <li>Durable ends before a damaged entry. So do acknowledgements, commits and deliveries, until
 *       another server has sent the entry again (ADR 0011).
 *   <li>Committed and delivered can be ahead of durable, because the other disks may be faster (ADR
 *       0047).
 *   <li>An imported state is a log without entries: base, snapshot and last are the same. It counts
 *       as no history until the first epoch begins (ADR 0013).
 * </ul>
 *
 * <h2>What the leader knows of each follower</h2>
 *
 * <pre>
 *   matched &lt;= sent &lt;= last        told &lt;= last
 *
 *   matched    The follower has synced the log up to this entry.
 *   sent       The last entry that the leader has sent.
 *   told       The last commit that the leader has sent.
 * </pre>
 *
 * <p>An entry is committed when a majority of the voters has matched it. For the leader itself, its
 * durable position counts. Entries of earlier epochs are committed together with the first entry of
 * the leader's own epoch. A follower counts the acknowledgements too, so its committed position can
 * be ahead of the leader's (ADR 0031).
 *
 * <p>During the transfer of a snapshot, a follower acknowledges nothing of the new history until
 * the snapshot has replaced the old one. The leader keeps a snapshot that it has sent within the
 * last minute, together with the log after it, unless the disk is nearly full.
 *
 * <h2>Numbers in the superblock and in messages</h2>
 *
 * <p>A server saves its promised epoch, its vote, its incarnation and the newest committed
 * membership before it sends a message that depends on them.
 *
 * <ul>
 *   <li>The <i>promised epoch</i> never decreases. The server no longer helps leaders of earlier
 *       epochs, and votes for one candidate per epoch.
 *   <li>The <i>incarnation</i> is a random number for each start. A vote or an acknowledgement
 *       counts only if the membership names its incarnation, or an earlier one that it continues
 *       (ADR 0016).
 *   <li>The <i>sync id</i> is new for each synchronization of a follower. Messages with an older
 *       one are dropped.
 *   <li>The <i>round</i> grows with each heartbeat. An acknowledgement with this number proves that
 *       the follower still followed after the heartbeat was sent.
 * </ul>
 */
@NullMarked
package io.quorate.server.replication;

import org.jspecify.annotations.NullMarked;
