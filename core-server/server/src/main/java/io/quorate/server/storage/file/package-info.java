/**
 * Stores the log, the snapshots and the superblock in the files of a data directory.
 *
 * <p>Start with {@link io.quorate.server.storage.file.FileStorage}, then read {@link
 * io.quorate.server.storage.file.Recovery} and {@link
 * io.quorate.server.storage.file.DamageVerdict}, which decide what happens after a crash and with
 * damaged files.
 *
 * <h2>The directory</h2>
 *
 * <pre>
 *   lock                          locked by the running server
 *   superblock                    server id, current history, and the server's votes
 *   identity                      cluster id and server id
 *   history-7/                    the log and the snapshots
 *     log-0000000000000000.seg    a log segment, named after the zxid before its first entry
 *     log-0000000100003fa2.seg
 *     snap-0000000100002000.snap  the state after the entry with this zxid
 *   history-8/                    data that is being received from the leader
 *   history-6.orphaned/           an unusable history; the server never reads or deletes it
 *   cut-3/                        entries that the leader did not have; the newest 8 are kept
 *   importing                     an unfinished import or restore; the server does not start
 *   retired                       handed back to ZooKeeper; the server does not start
 *   NAME.tmp                      an unfinished file, which the next start deletes
 * </pre>
 *
 * <p>All numbers are big-endian, all checksums ({@code crc}) are CRC32C, and sizes are in bytes. A
 * new file is written as {@code .tmp}, synced and renamed, and then the directory is synced. {@code
 * quorate check DATA_DIR} examines the directory of a stopped server.
 *
 * <p>A directory that the server creates has mode 0700. An existing one loses the permissions of
 * other users. It keeps its owner and its group, because container volumes need that.
 *
 * <h2>Superblock</h2>
 *
 * <p>The superblock has two slots with the same content, at offsets 0 and 128 KiB.
 *
 * <pre>
 *   slot:        magic 8 "QRSUPERB" | version 4 | length 4 | sequence 8 | historyId 8 |
 *                newest segment 8 | nodeId 4 | present 4 | hard state | crc 4
 *   length:      all bytes before the crc, which covers them
 *   present:     0 before the first hard state, then 1
 *   hard state:  clusterId 8 | incarnation 8 | epoch 8 | votedFor 4 | earlier count 4 |
 *                earlier incarnation 8 ... | membership length 4 | membership
 *   membership:  zxid 8 | reconfigured 1 | members | removed servers
 *   each list:   count 1 | server ...
 *   server:      id 4 | voter 1 | incarnation 8 | port 2 | host length 1 | host
 *
 *   identity:    magic 8 "QRIDENTI" | version 4 | clusterId 8 | nodeId 4 | crc 4
 * </pre>
 *
 * <ul>
 *   <li>{@code newest segment} is the zxid in the name of the newest log segment. The server saves
 *       it before it acknowledges an entry of that segment, and lowers it before it deletes
 *       segments at the end of the log. If no segment has this zxid or a higher one, files are
 *       missing.
 *   <li>After an import, {@code nodeId} is -1 and {@code incarnation} is 0 until a server starts.
 *   <li>A membership with the zxid 2^63 - 1 means that the ensemble has stopped for good (ADR
 *       0028).
 *   <li>The file {@code identity} shows that a directory without a valid superblock is not new.
 * </ul>
 *
 * <p>The server writes and syncs the older slot, then the other one. It sends a vote or a promised
 * epoch when both slots contain it. At its start, it uses the valid slot with the higher sequence.
 * It writes this slot again first, because the bytes may have come from a cache whose write to the
 * disk had failed.
 *
 * <p>If both slots are damaged, the server renames the superblock and the history to {@code
 * .orphaned}, and gets its data from the other servers. Without another server it does not start,
 * and the operator must restore a backup.
 *
 * <h2>Log segment</h2>
 *
 * <pre>
 *   0             4096            8192                      next multiple of 4096
 *   | header mark | header (copy) | slot 0 | ... | slot c-1 | record | record | ...
 *
 *   header (44):  magic 8 "QRSEGLOG" | version 4 | slotCapacity c 4 | historyId 8 |
 *                 predecessorZxid 8 | predecessorHash 8 | crc 4
 *   mark (12):    durable entries 8 | crc 4; at offset 64, optional
 *   slot (32):    zxid 8 | hash 8 | offset 4 | bodyLength 4 | slot number 4 | crc 4; or zeros
 *   record:       crc 4 | bodyLength 4 | hash 8 | body
 *   body:         zxid 8 | timeMillis 8 | kind 1 | payload length 4 | payload
 *   kind:         1 first entry of an epoch | 2 commands | 3 membership
 * </pre>
 *
 * <ul>
 *   <li>A slot tells which entry a damaged record was. Its crc covers its first 28 bytes and then
 *       {@code predecessorZxid}.
 *   <li>The mark counts the durable entries. Without it, a segment that has lost its slots and its
 *       entries would look empty. The server writes it with the first slots, when the log becomes
 *       idle, and when the segment is full.
 *   <li>The crc of a record covers the rest of the record. A body has at most 16 MiB. The hash is
 *       the XXH64 of the body, with the hash of the previous entry as the seed.
 *   <li>An entry of kind 2 contains the commands that arrived together, and has the zxid of the
 *       last one. {@code CommandCodec} describes their layout. A write that was refused for lack of
 *       memory or disk space is a command too, so that all servers store the same answer for it.
 *   <li>A new segment begins when the entries have {@code log.segment.bytes}, or when all slots are
 *       used. The file is sparse, and has its full length from the start. The server writes zeros
 *       behind the records, 512 KiB at a time, so that most syncs need not write the file's
 *       metadata.
 * </ul>
 *
 * <h2>Order of writes</h2>
 *
 * <ol>
 *   <li>The server writes the entries and syncs the file.
 *   <li>It writes the slots of these entries. Now it may acknowledge the entries.
 *   <li>The next sync makes the slots durable. It follows after 20 ms at the latest.
 * </ol>
 *
 * <p>Before the server creates the next segment, it syncs the previous one with all its slots.
 *
 * <h2>Damaged entries</h2>
 *
 * <p>A slot with anything but zeros proves that its entry, and all entries before it, were durable.
 * The mark proves the same. This tells a damaged entry from a write that a crash interrupted, which
 * the server cuts off. {@code DamageVerdict} has the table of all cases.
 *
 * <ul>
 *   <li>A <i>hole</i> is a damaged entry whose zxid and hash are known. It keeps its place, and the
 *       server gets its content from another server (ADR 0011).
 *   <li>The log is <i>lost</i> if an entry existed, but the server does not know which one. It is
 *       also lost if a segment is missing, is shorter than its slots say, has two damaged headers,
 *       or has only zeros behind its first header. The server renames the history to {@code
 *       .orphaned}, and cannot vote until it has all data from the other servers. Without other
 *       voters it does not start.
 * </ul>
 *
 * <p>One case remains: the power fails before the last slots and the mark are synced, and the disk
 * also damages one of their entries. Then the server cuts the log there, although the entry may
 * have been acknowledged.
 *
 * <h2>Start, repair, cut and purge</h2>
 *
 * <ul>
 *   <li>A start reads all segments, and writes the last one again because its bytes may exist only
 *       in a cache. The next entry begins a new segment.
 *   <li>A repair writes the segment again, with the entry from another server.
 *   <li>A cut copies the entries to {@code cut-N} if the disk has room. It deletes newer segments
 *       from the end, and writes the last one again without its end.
 *   <li>A purge deletes whole segments from the beginning, but never the last one.
 * </ul>
 *
 * <p>A segment that is written again is read back before it replaces the old one. A crash in the
 * middle leaves the old log, a shorter part of it, or the new log.
 *
 * <h2>Snapshot</h2>
 *
 * <pre>
 *   header:  magic 8 "QRSNAPSH" | version 4 | meta length n 4 | meta n | crc 4 of all before it
 *   block:   length 4 (1 .. 1 MiB) | crc 4 of the bytes, then of the length as 8 bytes | bytes
 *   footer:  -1 4 | block count 8 | crc 4 of all bytes before the footer | crc 4 of the footer
 *   meta:    clusterId 8 | zxid 8 | chainHash 8 | timeMillis 8 | stateMachineVersion 4 |
 *            digest 8 | boundary count 4 | (lastZxid 8 | chainHash 8) ... | membership
 * </pre>
 *
 * <p>The leader sends this file unchanged to a follower, and a backup has the same format. An
 * imported or restored snapshot has a membership without members.
 *
 * <ul>
 *   <li>The server reads a snapshot back before it renames it.
 *   <li>It ignores a snapshot with any wrong byte, and uses the next older one. The log counts as
 *       lost if that one matches no entry, or if the log was purged and no snapshot is intact.
 *   <li>It keeps the newest {@code snapshots.kept} intact snapshots, the log after the oldest of
 *       them, and about {@code log.kept.bytes} of the log before it. It deletes nothing while it
 *       has fewer. If disk space is low, it keeps only the newest one.
 * </ul>
 *
 * <h2>Receiving a history</h2>
 *
 * <p>A follower that is too far behind receives a snapshot and the log after it in {@code
 * history-N+1}. After a crash, it uses the history that the superblock names and deletes the other
 * one.
 *
 * <ol>
 *   <li>It syncs and verifies the new history.
 *   <li>It copies entries that only {@code history-N} has to {@code cut-N}.
 *   <li>It saves {@code history-N+1} in the superblock.
 *   <li>It deletes {@code history-N}.
 * </ol>
 *
 * <h2>Errors and assumptions</h2>
 *
 * <p>After the first failed operation the process ends, because a failed sync may have lost data.
 * The only exception is a write to a full disk: the server waits for room and writes again. The
 * format relies on these properties of the disk and the file system:
 *
 * <ul>
 *   <li>A write to a sector does not change the other bytes of the sector, even if the power fails.
 *   <li>File names are durable after a sync of their directory. A rename is atomic.
 *   <li>A power failure may lose any part of the data that was not synced, in any order.
 * </ul>
 *
 * <h2>Versions</h2>
 *
 * <p>The field {@code version} has a major and a minor number of two bytes each. The only version
 * is 1.0, which {@code GoldenFormatTest} compares with {@code format-1.txt}. Servers and commands
 * refuse an intact file of another version, and change nothing. Without a valid superblock, they
 * read the version from the headers of the log.
 */
@NullMarked
package io.quorate.server.storage.file;

import org.jspecify.annotations.NullMarked;
