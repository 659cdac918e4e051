/**
 * The links between servers over TCP: one port, one authenticated connection per pair, checksummed
 * frames.
 *
 * <p>Confined to the event loop that it shares with the node and with the client port.
 *
 * <p>Starting points: {@link io.quorate.server.transport.peer.NettyPeerTransport}, then {@code
 * PeerHandshake}, which knows neither sockets nor clocks.
 *
 * <h2>Frames</h2>
 *
 * <p>The server with the higher id, the <i>dialler</i>, connects to the <i>acceptor</i>. Each side
 * first sends the four bytes {@code D1 'Q' 'P' '1'}, and then frames. All integers are big-endian,
 * and sizes are in bytes.
 *
 * <pre>
 *   frame:  length of the body 4 | CRC32C of the body 4 | body
 *   body:   1 to 256 bytes during the handshake, then 1 byte to 4 MiB
 * </pre>
 *
 * <p>A wrong length or checksum ends the connection. The length is checked before memory is
 * allocated.
 *
 * <h2>Handshake</h2>
 *
 * <pre>
 *   kind (1)      from      content
 *   1 HELLO       dialler   own id 4 | wanted id 4 | nonce D 32
 *   2 CHALLENGE   acceptor  nonce A 32
 *   3 PROOF       dialler   MAC("quorate peer dialler") 32
 *   4 ACCEPT      acceptor  MAC("quorate peer acceptor") 32
 *   5 REFUSED     either    reason 1 | text in UTF-8, at most 200
 *
 *   MAC(label):   HMAC-SHA256, with the shared secret as the key, of
 *                 label in ASCII | zero 1 | version 1 | id of the dialler 4 |
 *                 id of the acceptor 4 | nonce D | nonce A
 * </pre>
 *
 * <p>Each nonce begins with the newest version of the messages that its sender speaks, and the link
 * uses the lower one of the two. {@code PeerVersion} has the layout.
 *
 * <p>{@code LinkRefusal} lists the reasons with their numbers. Connecting may take 1 s and the
 * handshake 2 s. At most 64 handshakes run at the same time. The acceptor refuses a nonce A that
 * equals nonce D.
 *
 * <p>An empty secret is allowed only if TLS is required with a CA that signs no clients, or if this
 * server and all members use loopback addresses. The secret does not encrypt the connection. With
 * TLS, the same handshake runs inside it. Each side then checks the other's certificate against its
 * host in the membership, before it answers the first message.
 *
 * <h2>Connections</h2>
 *
 * <ul>
 *   <li>Messages arrive completely and in order, or the connection is closed. It is also closed if
 *       more than 64 MiB wait for the other server.
 *   <li>Each server sends a frame with the single byte 0 every 1.25 s, and closes a connection that
 *       has had no complete frame for 5 s. Replication has its own, faster heartbeats.
 *   <li>The dialler tries again after 20 ms. The pause doubles up to 1 s, and is shortened at
 *       random by up to half. {@code PeerLink} explains when the other server dials too.
 *   <li>Up to 16 unknown servers that pass the handshake get a link, but only their {@code Hello}
 *       and {@code NewLeader} count. A wiped server finds its ensemble this way (ADR 0028).
 *   <li>A new authenticated connection replaces the previous one from the same server. Messages
 *       that were queued for the previous connection, or that still arrive on it, are dropped.
 * </ul>
 *
 * <h2>Messages</h2>
 *
 * <p>A message begins with its type (1 byte). {@code PeerMessageCodec} describes how each field is
 * encoded.
 *
 * <pre>
 *   type               from       fields
 *    1 Hello           any        cluster id, incarnation, earlier incarnations, founded, epoch,
 *                                 membership
 *    2 FoundingOffer   any        cluster id, configured membership
 *    3 FoundingGrant   any        cluster id, incarnation
 *    4 PreVote         candidate  round, first, last zxid
 *    5 PreVoteReply    voter      round, granted, epoch, incarnation
 *    6 VoteRequest     candidate  epoch, last zxid, roll
 *    7 VoteReply       voter      epoch, granted, promised epoch, incarnation
 *    8 NewLeader       leader     epoch; to another ensemble, any server that serves sends it
 *    9 EpochRefused    follower   epoch, promised epoch, incarnation
 *   10 Position        follower   epoch, sync id, incarnation, last zxid and hash, last zxid
 *                                 before the first damaged entry, floor, boundaries, partly
 *                                 received snapshot
 *   11 Synchronize     leader     epoch, sync id, plan (kind, zxid, hash), resumed
 *   12 SnapshotChunk   leader     epoch, sync id, offset, total length, checksum of the file,
 *                                 bytes
 *   13 SnapshotAck     follower   epoch, sync id, end offset, sealed
 *   14 Append          leader     epoch, sync id, zxid and hash of the previous entry, commit
 *                                 zxid, entries
 *   15 Heartbeat       leader     epoch, sync id, round, commit zxid, sent zxid, whether a
 *                                 majority of the disks is fast
 *   16 Ack             follower   epoch, sync id, incarnation, round, durable zxid, received zxid
 *   17 Forward         follower   epoch, number of commands, payload of an entry with them
 *   18 ConfirmRequest  follower   epoch, token, kind (1 for reads, 2 for pings), session ids
 *   19 ConfirmReply    leader     epoch, token, zxid, those of the sessions whose end is in the
 *                                 log, zxid of the last such end
 *   20 DigestQuestion  leader     epoch, round, zxid, state of the majority, zxid of an alarm or 0
 *   21 DigestAnswer    follower   epoch, round, incarnation, state after this zxid, newest known
 *                                 version of the state machine, rebuilt
 *   22 DiskReport      any        level 1, free bytes 8; sent when the level changes, and repeated
 *                                 while space is low
 *   23 WriteRoom       leader     epoch, level, free bytes that a majority of the voters has at
 *                                 least
 *   24 SteppingDown    leader     epoch; an election can start at once
 *   25 EntriesWanted   any        zxid and hash of the previous entry, last zxid; the sender's
 *                                 copies are damaged
 *   26 EntriesFound    any        entries, or none
 *   27 LeaderAck       leader     epoch, durable zxid, size of a majority 4, id 4 and incarnation
 *                                 of each follower that counts
 *   28 PeerAck         follower   epoch, incarnation, durable zxid; for other followers
 *   29 SnapshotWanted  any        zxid of a damaged entry, offset in the newest snapshot; no
 *                                 answer unless the snapshot covers the entry
 *   30 SnapshotFound   any        zxid, length and checksum 4 of the snapshot, hash of its last
 *                                 entry, offset, bytes
 *   31 VotePending     voter      epoch; it grants the vote, but is still saving it
 *   64 question        any        number 8, then JSON of the console, or nothing to ask for the
 *                                 status
 *   65 answer to it    any        the same number, then JSON, or a Status of the native protocol
 * </pre>
 *
 * <p>{@code LeaderAck} and {@code PeerAck} let followers commit by themselves (ADR 0031).
 */
@NullMarked
package io.quorate.server.transport.peer;

import org.jspecify.annotations.NullMarked;
