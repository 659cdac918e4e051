package io.quorate.server.replication;

import java.util.List;

/**
 * What replicas send to each other.
 *
 * <p>A link delivers messages in order and loses none while it is up. A message that was sent
 * before the link went down never arrives later. The link may outlive the role of the receiver, so
 * a server ignores messages for a role or an epoch that is over.
 */
public sealed interface Message {

  /** Sent by the leader of {@code epoch}. Only the servers that follow it act on it. */
  sealed interface FromLeader extends Message {
    long epoch();
  }

  /** Sent to the leader of {@code epoch}. No other server acts on it. */
  sealed interface ToLeader extends Message {
    long epoch();
  }

  // --- between any two servers -------------------------------------------------------------------

  /**
   * The first message on every link, in both directions. It is sent again when one of its facts
   * changes.
   *
   * @param clusterId 0 = none yet
   * @param incarnation 0 = none yet
   * @param earlier incarnations that this one continues, oldest first
   * @param founded whether the sender has a history or knows a membership in force
   * @param epoch greatest epoch that it has promised, durably
   * @param membership the newest committed one; before that, the founding or configured members
   *     with zxid 0
   */
  record Hello(
      long clusterId,
      long incarnation,
      List<Long> earlier,
      boolean founded,
      long epoch,
      Membership membership)
      implements Message {
    public Hello {
      earlier = List.copyOf(earlier);
    }

    /** The present incarnation and those that it continues. */
    List<Long> incarnations() {
      return HardState.incarnations(earlier, incarnation);
    }
  }

  /**
   * How much room the disk of the sender has. Sent after the greeting, when the level changes, and
   * repeatedly while the disk is short of space.
   */
  record DiskReport(DiskSpace space) implements Message {}

  /** Asks for damaged entries: those after this position, up to {@code upToZxid}. */
  record EntriesWanted(long afterZxid, long afterHash, long upToZxid) implements Message {}

  /** The first of the entries that were wanted; empty if the sender does not have them. */
  record EntriesFound(List<LogEntry> entries) implements Message {
    public EntriesFound {
      entries = List.copyOf(entries);
    }
  }

  /** Asks for a piece of the newest snapshot. A peer whose snapshot lacks the entry is silent. */
  record SnapshotWanted(long damagedZxid, long offset) implements Message {
    public SnapshotWanted {
      if (offset < 0) {
        throw new IllegalArgumentException("expected an offset of 0 or more, found " + offset);
      }
    }
  }

  /**
   * The piece that was wanted.
   *
   * @param chainHash of the last entry in the snapshot
   */
  record SnapshotFound(SnapshotFile file, long chainHash, long offset, byte[] bytes)
      implements Message {}

  // --- founding ----------------------------------------------------------------------------------

  /** The founder asks a voter with an empty history to belong to {@code clusterId}. */
  record FoundingOffer(long clusterId, Membership configured) implements Message {}

  /** The voter has saved that cluster id. It votes and acknowledges under this incarnation. */
  record FoundingGrant(long clusterId, long incarnation) implements Message {}

  // --- election ----------------------------------------------------------------------------------

  /**
   * Asks whether the receiver would vote for the sender. Neither side promises anything.
   *
   * @param round counted by the sender; the reply repeats it
   * @param first whether the greater (last zxid, id) wins a tie, which is so only in a first round
   * @param lastZxid last durable entry of the sender
   */
  record PreVote(long round, boolean first, long lastZxid) implements Message {}

  /**
   * @param epoch greatest epoch that the sender has promised, durably
   */
  record PreVoteReply(long round, boolean granted, long epoch, long incarnation)
      implements Message {}

  /**
   * Asks for the vote in {@code epoch}.
   *
   * @param lastZxid last durable entry of the sender
   * @param roll whether the sender leads the epoch that the receiver follows, and only changes the
   *     epoch
   */
  record VoteRequest(long epoch, long lastZxid, boolean roll) implements Message {}

  /**
   * @param epoch the one asked for
   * @param promised greatest epoch that the sender has promised, durably
   */
  record VoteReply(long epoch, boolean granted, long promised, long incarnation)
      implements Message {}

  /** The sender votes for the receiver in {@code epoch}, and is still saving that vote. */
  record VotePending(long epoch) implements Message {}

  /**
   * A quorum voted for the sender in {@code epoch}. It asks for the {@link Position}. To a server
   * of another ensemble, the message only says that the ensemble of the sender serves.
   */
  record NewLeader(long epoch) implements Message {}

  /** The sender has promised a higher epoch and can't follow the receiver. */
  record EpochRefused(long epoch, long promised, long incarnation) implements ToLeader {}

  // --- synchronization ---------------------------------------------------------------------------

  /**
   * What a follower has on its disk. It begins a synchronization.
   *
   * @param syncId new for each position of that follower; all messages of the synchronization
   *     repeat it
   * @param lastHash of {@code lastZxid}
   * @param wholeZxid last entry before the first damaged one; {@code lastZxid} if none is damaged
   * @param floorZxid greatest of the log's base, snapshot and commit point; the follower can't cut
   *     below
   * @param boundaries last entry of each epoch, oldest first, the newest being the last entry;
   *     bounded to the newest {@link SnapshotMeta#BOUNDARIES_MAX}; empty for an empty history
   * @param staged the part of a snapshot that it has received already
   */
  record Position(
      long epoch,
      long syncId,
      long incarnation,
      long lastZxid,
      long lastHash,
      long wholeZxid,
      long floorZxid,
      List<EpochBoundary> boundaries,
      StagedSnapshot staged)
      implements ToLeader {
    public Position {
      boundaries = List.copyOf(boundaries);
    }
  }

  /**
   * How the leader synchronizes the follower. What the plan names follows on the same link.
   *
   * @param resumed whether a snapshot continues after the part that the follower has
   */
  record Synchronize(long epoch, long syncId, SyncPlan plan, boolean resumed)
      implements FromLeader {}

  /**
   * A piece of the snapshot file of the plan, in order.
   *
   * @param totalLength of the file, bytes
   * @param checksum of the whole file
   */
  record SnapshotChunk(
      long epoch, long syncId, long offset, long totalLength, int checksum, byte[] bytes)
      implements FromLeader {}

  /**
   * How far the follower has stored the file.
   *
   * @param sealed whether it has the whole file and verified it, so that entries may follow
   */
  record SnapshotAck(long epoch, long syncId, long endOffset, boolean sealed) implements ToLeader {}

  // --- broadcast ---------------------------------------------------------------------------------

  /**
   * Entries that follow {@code prevZxid}, which is the last one sent before.
   *
   * @param commitZxid committed at the leader
   */
  record Append(
      long epoch,
      long syncId,
      long prevZxid,
      long prevHash,
      long commitZxid,
      List<LogEntry> entries)
      implements FromLeader {
    public Append {
      entries = List.copyOf(entries);
    }
  }

  /**
   * The leader is alive. A server that does not follow it treats this as {@link NewLeader}.
   *
   * @param round grows; an ack that repeats it proves that its sender still followed after the
   *     round began
   * @param commitZxid committed at the leader
   * @param sentZxid last entry sent on this link, so that the follower notices a gap; {@code
   *     Zxid.NONE} while the link carries no entries
   * @param majorityIsFast whether a majority syncs quickly, so that clients gain by leaving a
   *     server that is behind
   */
  record Heartbeat(
      long epoch, long syncId, long round, long commitZxid, long sentZxid, boolean majorityIsFast)
      implements FromLeader {}

  /**
   * The sender has synced the leader's log up to {@code durableZxid}.
   *
   * @param round newest round heard of
   * @param receivedZxid last entry received in this synchronization, durable or not: for flow
   *     control only
   */
  record Ack(
      long epoch, long syncId, long incarnation, long round, long durableZxid, long receivedZxid)
      implements ToLeader {}

  /** A voter whose disk counts for a majority, as long as it runs in that incarnation. */
  record CountedVoter(int id, long incarnation) {}

  /**
   * The leader has synced its log up to {@code durableZxid}, so a follower can find out by itself
   * which entries are committed. See {@link FollowerQuorum}.
   *
   * @param majority number of voters that commit an entry, including the leader
   * @param voters the followers that count
   */
  record LeaderAck(long epoch, long durableZxid, int majority, List<CountedVoter> voters)
      implements FromLeader {
    public LeaderAck {
      if (majority < 2 || majority > voters.size() + 1) {
        throw new IllegalArgumentException(
            "expected a majority of 2 to %d voters, found %d"
                .formatted(voters.size() + 1, majority));
      }
      voters = List.copyOf(voters);
    }
  }

  /** From one follower to another: the sender has synced the log of the leader up to this zxid. */
  record PeerAck(long epoch, long incarnation, long durableZxid) implements Message {}

  /** Commands for the leader, which are the payload of one entry. */
  record Forward(long epoch, int count, byte[] commands) implements ToLeader {}

  /** Forwards an {@link Input.Confirm} to the leader. */
  record ConfirmRequest(long epoch, long token, ConfirmKind kind, List<Long> sessionIds)
      implements ToLeader {
    public ConfirmRequest {
      sessionIds = List.copyOf(sessionIds);
    }
  }

  /** The answer to a {@link ConfirmRequest}; see {@link Effect.Confirmed}. */
  record ConfirmReply(long epoch, long token, Confirmation confirmation) implements FromLeader {}

  /** How much room a majority of the voters has at least. */
  record WriteRoom(long epoch, DiskSpace space) implements FromLeader {}

  /** The sender no longer leads that epoch, so another server can be elected at once. */
  record SteppingDown(long epoch) implements FromLeader {}

  // --- comparison of states ----------------------------------------------------------------------

  /**
   * Asks for the state after {@code zxid}, and tells the newest state that a majority agrees on.
   *
   * @param round counted by the leader; the answer repeats it
   * @param zxid applied at the leader
   * @param agreed what a majority of all voters had there; {@link StateDigest#NONE} if none is
   *     known
   * @param alarmZxid where states were first seen to differ without a majority; 0 if they agree
   */
  record DigestQuestion(long epoch, long round, long zxid, StateDigest agreed, long alarmZxid)
      implements FromLeader {}

  /**
   * @param state after the zxid asked for
   * @param supportedVersion newest version of the state machine that the sender knows
   * @param rebuilt whether the sender has rebuilt its state because it differed, and still differs
   */
  record DigestAnswer(
      long epoch,
      long round,
      long incarnation,
      StateDigest state,
      int supportedVersion,
      boolean rebuilt)
      implements ToLeader {}
}
