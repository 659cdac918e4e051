package io.quorate.server.codec;

import io.quorate.server.base.ByteReader;
import io.quorate.server.base.ByteWriter;
import io.quorate.server.replication.ConfirmKind;
import io.quorate.server.replication.Confirmation;
import io.quorate.server.replication.DiskSpace;
import io.quorate.server.replication.EntryKind;
import io.quorate.server.replication.EpochBoundary;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.Membership;
import io.quorate.server.replication.Message;
import io.quorate.server.replication.SnapshotFile;
import io.quorate.server.replication.StagedSnapshot;
import io.quorate.server.replication.StateDigest;
import io.quorate.server.replication.SyncPlan;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Encodes messages between servers. Numbers are big-endian.
 *
 * <pre>
 *   0      1
 *   | type | fields in the order of the record |
 *
 *   boolean, kind         1 byte
 *   offset, zxid, ...     8 bytes
 *   list                  count 4, elements
 *   bytes                 length 4, bytes
 *   log entry             zxid 8, chain hash 8, time 8, kind 1, payload as bytes
 *   boundary              zxid 8, chain hash 8
 *   counted voter         id 4, incarnation 8
 *   staged snapshot       zxid 8, length 8, checksum 4, offset 8, sealed 1, last zxid 8, hash 8
 *   state                 zxid 8, version 4, digest 8
 *   membership            as {@link Membership#encode} writes it
 * </pre>
 *
 * <p>The decoder checks all counts and lengths before it allocates memory.
 */
public final class PeerMessageCodec {
  private static final int LONG_BYTES = 8;
  private static final int ENTRY_BYTES_MIN = 29;

  private PeerMessageCodec() {}

  public static byte[] encode(Message message) {
    ByteWriter out = new ByteWriter(128);
    if (message instanceof Message.Append m) {
      out.putByte(14).putLongs(m.epoch(), m.syncId(), m.prevZxid(), m.prevHash(), m.commitZxid());
      putEntries(out, m.entries());
    } else if (message instanceof Message.Ack m) {
      out.putByte(16).putLongs(m.epoch(), m.syncId(), m.incarnation(), m.round());
      out.putLongs(m.durableZxid(), m.receivedZxid());
    } else if (message instanceof Message.LeaderAck m) {
      out.putByte(27).putLongs(m.epoch(), m.durableZxid()).putInt(m.majority());
      out.putList(m.voters(), voter -> out.putInt(voter.id()).putLong(voter.incarnation()));
    } else if (message instanceof Message.PeerAck m) {
      out.putByte(28).putLongs(m.epoch(), m.incarnation(), m.durableZxid());
    } else if (message instanceof Message.Heartbeat m) {
      out.putByte(15).putLongs(m.epoch(), m.syncId(), m.round(), m.commitZxid(), m.sentZxid());
      out.putBoolean(m.majorityIsFast());
    } else if (message instanceof Message.Forward m) {
      out.putByte(17).putLong(m.epoch()).putInt(m.count()).putBytes(m.commands());
    } else if (message instanceof Message.ConfirmRequest m) {
      out.putByte(18).putLongs(m.epoch(), m.token()).putByte(m.kind().wireNumber());
      out.putList(m.sessionIds(), out::putLong);
    } else if (message instanceof Message.ConfirmReply m) {
      Confirmation confirmation = m.confirmation();
      out.putByte(19).putLongs(m.epoch(), m.token(), confirmation.zxid());
      out.putList(confirmation.ending(), out::putLong).putLong(confirmation.endZxid());
    } else if (message instanceof Message.SnapshotChunk m) {
      out.putByte(12).putLongs(m.epoch(), m.syncId(), m.offset(), m.totalLength());
      out.putInt(m.checksum()).putBytes(m.bytes());
    } else if (message instanceof Message.SnapshotAck m) {
      out.putByte(13).putLongs(m.epoch(), m.syncId(), m.endOffset()).putBoolean(m.sealed());
    } else if (message instanceof Message.DigestQuestion m) {
      putState(out.putByte(20).putLongs(m.epoch(), m.round(), m.zxid()), m.agreed());
      out.putLong(m.alarmZxid());
    } else if (message instanceof Message.DigestAnswer m) {
      putState(out.putByte(21).putLongs(m.epoch(), m.round(), m.incarnation()), m.state());
      out.putInt(m.supportedVersion()).putBoolean(m.rebuilt());
    } else if (message instanceof Message.DiskReport m) {
      putSpace(out.putByte(22), m.space());
    } else if (message instanceof Message.WriteRoom m) {
      putSpace(out.putByte(23).putLong(m.epoch()), m.space());
    } else if (message instanceof Message.SteppingDown m) {
      out.putByte(24).putLong(m.epoch());
    } else if (message instanceof Message.EntriesWanted m) {
      out.putByte(25).putLongs(m.afterZxid(), m.afterHash(), m.upToZxid());
    } else if (message instanceof Message.EntriesFound m) {
      putEntries(out.putByte(26), m.entries());
    } else if (message instanceof Message.SnapshotWanted m) {
      out.putByte(29).putLongs(m.damagedZxid(), m.offset());
    } else if (message instanceof Message.SnapshotFound m) {
      out.putByte(30).putLongs(m.file().zxid(), m.file().length()).putInt(m.file().checksum());
      out.putLongs(m.chainHash(), m.offset()).putBytes(m.bytes());
    } else {
      putElection(out, message);
    }
    return out.toBytes();
  }

  /** Writes the messages of elections and synchronization. */
  private static void putElection(ByteWriter out, Message message) {
    if (message instanceof Message.Hello m) {
      out.putByte(1).putLongs(m.clusterId(), m.incarnation()).putList(m.earlier(), out::putLong);
      out.putBoolean(m.founded()).putLong(m.epoch()).putRaw(m.membership().encode());
    } else if (message instanceof Message.FoundingOffer m) {
      out.putByte(2).putLong(m.clusterId()).putRaw(m.configured().encode());
    } else if (message instanceof Message.FoundingGrant m) {
      out.putByte(3).putLongs(m.clusterId(), m.incarnation());
    } else if (message instanceof Message.PreVote m) {
      out.putByte(4).putLong(m.round()).putBoolean(m.first()).putLong(m.lastZxid());
    } else if (message instanceof Message.PreVoteReply m) {
      out.putByte(5).putLong(m.round()).putBoolean(m.granted());
      out.putLongs(m.epoch(), m.incarnation());
    } else if (message instanceof Message.VoteRequest m) {
      out.putByte(6).putLongs(m.epoch(), m.lastZxid()).putBoolean(m.roll());
    } else if (message instanceof Message.VoteReply m) {
      out.putByte(7).putLong(m.epoch()).putBoolean(m.granted());
      out.putLongs(m.promised(), m.incarnation());
    } else if (message instanceof Message.VotePending m) {
      out.putByte(31).putLong(m.epoch());
    } else if (message instanceof Message.NewLeader m) {
      out.putByte(8).putLong(m.epoch());
    } else if (message instanceof Message.EpochRefused m) {
      out.putByte(9).putLongs(m.epoch(), m.promised(), m.incarnation());
    } else if (message instanceof Message.Position m) {
      out.putByte(10).putLongs(m.epoch(), m.syncId(), m.incarnation(), m.lastZxid(), m.lastHash());
      out.putLongs(m.wholeZxid(), m.floorZxid());
      out.putList(
          m.boundaries(), boundary -> out.putLongs(boundary.lastZxid(), boundary.chainHash()));
      SnapshotFile file = m.staged().file();
      out.putLongs(file.zxid(), file.length()).putInt(file.checksum());
      out.putLong(m.staged().offset()).putBoolean(m.staged().sealed());
      out.putLongs(m.staged().lastZxid(), m.staged().lastHash());
    } else if (message instanceof Message.Synchronize m) {
      out.putByte(11).putLongs(m.epoch(), m.syncId()).putByte(m.plan().kind().wireNumber());
      out.putLongs(m.plan().zxid(), m.plan().hash()).putBoolean(m.resumed());
    } else {
      throw new IllegalArgumentException("no layout for " + message.getClass().getSimpleName());
    }
  }

  private static void putEntries(ByteWriter out, List<LogEntry> entries) {
    long bytes = Integer.BYTES;
    for (LogEntry entry : entries) {
      bytes += ENTRY_BYTES_MIN + entry.payload().length;
    }
    out.reserve(Math.toIntExact(bytes));
    out.putList(
        entries,
        entry -> {
          out.putLongs(entry.zxid(), entry.chainHash(), entry.timeMillis());
          out.putByte(entry.kind().wireNumber()).putBytes(entry.payload());
        });
  }

  private static void putState(ByteWriter out, StateDigest state) {
    out.putLong(state.zxid()).putInt(state.version()).putLong(state.digest());
  }

  private static void putSpace(ByteWriter out, DiskSpace space) {
    out.putByte(space.level().wireNumber()).putLong(space.usableBytes());
  }

  /**
   * Decodes a message.
   *
   * @throws IllegalArgumentException if the bytes are invalid
   */
  public static Message decode(byte[] body) {
    ByteReader in = new ByteReader(body);
    Message message = read(in.readByte(), in);
    in.expectEnd();
    return message;
  }

  private static Message read(int type, ByteReader in) {
    return switch (type) {
      case 1 ->
          new Message.Hello(
              in.readLong(),
              in.readLong(),
              readLongs(in),
              in.readBoolean(),
              in.readLong(),
              readMembership(in));
      case 2 -> new Message.FoundingOffer(in.readLong(), readMembership(in));
      case 3 -> new Message.FoundingGrant(in.readLong(), in.readLong());
      case 4 -> new Message.PreVote(in.readLong(), in.readBoolean(), in.readLong());
      case 5 ->
          new Message.PreVoteReply(in.readLong(), in.readBoolean(), in.readLong(), in.readLong());
      case 6 -> new Message.VoteRequest(in.readLong(), in.readLong(), in.readBoolean());
      case 7 ->
          new Message.VoteReply(in.readLong(), in.readBoolean(), in.readLong(), in.readLong());
      case 8 -> new Message.NewLeader(in.readLong());
      case 9 -> new Message.EpochRefused(in.readLong(), in.readLong(), in.readLong());
      case 10 ->
          new Message.Position(
              in.readLong(),
              in.readLong(),
              in.readLong(),
              in.readLong(),
              in.readLong(),
              in.readLong(),
              in.readLong(),
              readBoundaries(in),
              readStaged(in));
      case 11 ->
          new Message.Synchronize(in.readLong(), in.readLong(), readPlan(in), in.readBoolean());
      case 12 ->
          new Message.SnapshotChunk(
              in.readLong(),
              in.readLong(),
              in.readLong(),
              in.readLong(),
              in.readInt(),
              in.readBytes());
      case 13 ->
          new Message.SnapshotAck(in.readLong(), in.readLong(), in.readLong(), in.readBoolean());
      case 14 ->
          new Message.Append(
              in.readLong(),
              in.readLong(),
              in.readLong(),
              in.readLong(),
              in.readLong(),
              readEntries(in));
      case 15 ->
          new Message.Heartbeat(
              in.readLong(),
              in.readLong(),
              in.readLong(),
              in.readLong(),
              in.readLong(),
              in.readBoolean());
      case 16 ->
          new Message.Ack(
              in.readLong(),
              in.readLong(),
              in.readLong(),
              in.readLong(),
              in.readLong(),
              in.readLong());
      case 17 -> new Message.Forward(in.readLong(), in.readInt(), in.readBytes());
      case 18 ->
          new Message.ConfirmRequest(
              in.readLong(), in.readLong(), ConfirmKind.ofWireNumber(in.readByte()), readLongs(in));
      case 19 ->
          new Message.ConfirmReply(
              in.readLong(),
              in.readLong(),
              new Confirmation(in.readLong(), readLongs(in), in.readLong()));
      case 20 ->
          new Message.DigestQuestion(
              in.readLong(), in.readLong(), in.readLong(), readState(in), in.readLong());
      case 21 ->
          new Message.DigestAnswer(
              in.readLong(),
              in.readLong(),
              in.readLong(),
              readState(in),
              in.readInt(),
              in.readBoolean());
      case 22 -> new Message.DiskReport(readSpace(in));
      case 23 -> new Message.WriteRoom(in.readLong(), readSpace(in));
      case 24 -> new Message.SteppingDown(in.readLong());
      case 25 -> new Message.EntriesWanted(in.readLong(), in.readLong(), in.readLong());
      case 26 -> new Message.EntriesFound(readEntries(in));
      case 27 -> new Message.LeaderAck(in.readLong(), in.readLong(), in.readInt(), readVoters(in));
      case 28 -> new Message.PeerAck(in.readLong(), in.readLong(), in.readLong());
      case 29 -> new Message.SnapshotWanted(in.readLong(), in.readLong());
      case 30 ->
          new Message.SnapshotFound(
              new SnapshotFile(in.readLong(), in.readLong(), in.readInt()),
              in.readLong(),
              in.readLong(),
              in.readBytes());
      case 31 -> new Message.VotePending(in.readLong());
      default -> throw in.malformed("unknown type of peer message: " + type);
    };
  }

  private static DiskSpace readSpace(ByteReader in) {
    return new DiskSpace(DiskSpace.Level.ofWireNumber(in.readByte()), in.readLong());
  }

  private static StateDigest readState(ByteReader in) {
    return new StateDigest(in.readLong(), in.readInt(), in.readLong());
  }

  private static SyncPlan readPlan(ByteReader in) {
    return new SyncPlan(SyncPlan.Kind.ofWireNumber(in.readByte()), in.readLong(), in.readLong());
  }

  private static StagedSnapshot readStaged(ByteReader in) {
    SnapshotFile file = new SnapshotFile(in.readLong(), in.readLong(), in.readInt());
    return new StagedSnapshot(file, in.readLong(), in.readBoolean(), in.readLong(), in.readLong());
  }

  private static List<EpochBoundary> readBoundaries(ByteReader in) {
    return in.readList(
        2 * LONG_BYTES, element -> new EpochBoundary(element.readLong(), element.readLong()));
  }

  private static List<Message.CountedVoter> readVoters(ByteReader in) {
    return in.readList(
        Integer.BYTES + LONG_BYTES,
        element -> new Message.CountedVoter(element.readInt(), element.readLong()));
  }

  private static List<LogEntry> readEntries(ByteReader in) {
    return in.readList(ENTRY_BYTES_MIN, PeerMessageCodec::readEntry);
  }

  private static LogEntry readEntry(ByteReader in) {
    return new LogEntry(
        in.readLong(),
        in.readLong(),
        in.readLong(),
        EntryKind.ofWireNumber(in.readByte()),
        in.readBytes());
  }

  private static List<Long> readLongs(ByteReader in) {
    return in.readList(LONG_BYTES, ByteReader::readLong);
  }

  /** Reads the last field of a message. */
  private static Membership readMembership(ByteReader in) {
    ByteBuffer rest = ByteBuffer.wrap(in.readRaw(in.left()));
    Membership membership = Membership.decode(rest);
    if (rest.hasRemaining()) {
      throw in.malformed(rest.remaining() + " bytes after the membership");
    }
    return membership;
  }
}
