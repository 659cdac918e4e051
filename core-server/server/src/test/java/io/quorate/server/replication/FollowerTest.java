package io.quorate.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.internal.Zxid;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Goal: checks the effects with which a follower responds to each message from its leader. */
class FollowerTest {
  private static final long CLUSTER = 77;
  private static final long INCARNATION = 22;
  private static final int LEADER = 1;
  private static final Membership MEMBERSHIP =
      new Membership(
          Zxid.of(1, 0),
          List.of(
              new EnsembleMember(1, true, 11, "a", 1),
              new EnsembleMember(2, true, INCARNATION, "b", 2),
              new EnsembleMember(3, true, 33, "c", 3)));

  private final List<LogEntry> history = new ArrayList<>();
  private final Replica replica =
      new Replica(
          new ReplicaConfigBuilder(2, MEMBERSHIP).build(), new TestEnsemble.SeededRandom(1));
  private long now;

  /** (1,0) (1,1) (1,2) on disk; epoch 2 promised. */
  private Message.Position following() {
    history.add(
        entry(0, Zxid.of(1, 0), EntryKind.EPOCH, new EpochRecord(CLUSTER, 1, null).encode()));
    addCommand(Zxid.of(1, 1));
    addCommand(Zxid.of(1, 2));
    LogIdentifiers ids = new LogIdentifiers(0, 0);
    for (LogEntry entry : history) {
      ids.append(entry.zxid(), entry.chainHash());
    }
    HardState hardState = new HardState(CLUSTER, INCARNATION, 2, 0, MEMBERSHIP);
    step(new Input.Start(new Recovered(hardState, null, ids, List.of(), List.of(), 0)));
    step(new Input.PeerUp(LEADER));
    receive(new Message.Hello(CLUSTER, 11, List.of(), true, 2, MEMBERSHIP));
    List<Effect> effects = receive(new Message.NewLeader(2));
    return (Message.Position) ((Effect.Send) effects.get(0)).message();
  }

  private void addCommand(long zxid) {
    history.add(entry(last().chainHash(), zxid, EntryKind.COMMANDS, new byte[] {1}));
  }

  private LogEntry last() {
    return history.get(history.size() - 1);
  }

  private static LogEntry entry(long hash, long zxid, EntryKind kind, byte[] payload) {
    return LogEntry.following(hash, zxid, 5, kind, payload);
  }

  private List<Effect> step(Input input) {
    now++;
    return replica.step(input, now, now);
  }

  private List<Effect> receive(Message message) {
    return step(new Input.Receive(LEADER, message));
  }

  private List<Effect> synchronize(Message.Position position, SyncPlan.Kind kind, LogEntry at) {
    return receive(
        new Message.Synchronize(
            2, position.syncId(), new SyncPlan(kind, at.zxid(), at.chainHash()), false));
  }

  private LogEntry epochRecordAfter(LogEntry previous) {
    return entry(
        previous.chainHash(),
        Zxid.of(2, 0),
        EntryKind.EPOCH,
        new EpochRecord(CLUSTER, 1, null).encode());
  }

  private static Message.Append append(
      Message.Position position, LogEntry previous, long commit, LogEntry... entries) {
    return new Message.Append(
        2, position.syncId(), previous.zxid(), previous.chainHash(), commit, List.of(entries));
  }

  private static Effect ack(Message.Position position, long durable, long received) {
    return new Effect.Send(
        LEADER, new Message.Ack(2, position.syncId(), INCARNATION, 0, durable, received));
  }

  @Test
  void newLeader_positionIsWhatIsDurable() {
    Message.Position position = following();
    assertThat(position.epoch()).isEqualTo(2);
    assertThat(position.incarnation()).isEqualTo(INCARNATION);
    assertThat(position.lastZxid()).isEqualTo(Zxid.of(1, 2));
    assertThat(position.lastHash()).isEqualTo(last().chainHash());
    assertThat(position.boundaries())
        .containsExactly(new EpochBoundary(Zxid.of(1, 2), last().chainHash()));
  }

  @Test
  void append_isAcknowledgedAfterItIsDurableAndNotBefore() {
    Message.Position position = following();
    assertThat(synchronize(position, SyncPlan.Kind.DIFF, last()))
        .containsExactly(ack(position, Zxid.of(1, 2), Zxid.of(1, 2)));
    LogEntry record = epochRecordAfter(last());
    List<Effect> appended = receive(append(position, last(), Zxid.of(2, 0), record));
    assertThat(appended).hasSize(2);
    Effect.Append write = (Effect.Append) appended.get(0);
    assertThat(write.entries()).containsExactly(record);
    // The commit does not wait for the own disk, but joining the leader does.
    assertThat(appended.get(1)).isInstanceOf(Effect.ReadLog.class);
    assertThat(replica.status().committedZxid()).isEqualTo(Zxid.of(2, 0));
    assertThat(replica.status().serving()).isFalse();
    List<Effect> durable = step(new Input.Appended(record.zxid()));
    assertThat(durable).contains(ack(position, Zxid.of(2, 0), Zxid.of(2, 0)));
    assertThat(replica.status().serving()).isTrue();
  }

  @Test
  void cut_isCheckedByHashAndWritten() {
    Message.Position position = following();
    List<Effect> effects = synchronize(position, SyncPlan.Kind.TRUNC_DIFF, history.get(1));
    Effect.Truncate cut = (Effect.Truncate) effects.get(0);
    assertThat(cut.afterZxid()).isEqualTo(Zxid.of(1, 1));
    assertThat(effects.get(1)).isEqualTo(ack(position, Zxid.of(1, 1), Zxid.of(1, 1)));
  }

  /** Otherwise this server would count votes by members that no other log has. */
  @Test
  void cut_removesOnlyTheMembershipsAfterIt() {
    Message.Position position = following();
    synchronize(position, SyncPlan.Kind.DIFF, last());
    LogEntry first = membershipAfter(last(), 34);
    LogEntry second = membershipAfter(first, 35);
    receive(append(position, last(), 0, first, second));
    step(new Input.Appended(second.zxid()));
    Message.Position again =
        (Message.Position) ((Effect.Send) receive(new Message.NewLeader(2)).get(0)).message();

    synchronize(again, SyncPlan.Kind.TRUNC, first);

    assertThat(replica.membership().zxid()).isEqualTo(first.zxid());
  }

  private static LogEntry membershipAfter(LogEntry previous, long incarnation) {
    long zxid = previous.zxid() + 1;
    return entry(
        previous.chainHash(),
        zxid,
        EntryKind.MEMBERSHIP,
        MEMBERSHIP.withIncarnation(3, incarnation).at(zxid).encode());
  }

  @Test
  void cutWithAnotherHash_halts() {
    Message.Position position = following();
    LogEntry other = entry(9, Zxid.of(1, 1), EntryKind.COMMANDS, new byte[] {9});
    assertThat(synchronize(position, SyncPlan.Kind.TRUNC, other))
        .hasSize(1)
        .allSatisfy(
            effect ->
                assertThat(((Effect.Halt) effect).reason())
                    .contains("not in its log with that hash"));
  }

  /**
   * Returns the position of a follower that has committed (1,2) and whose leader has lost track of
   * it.
   */
  private Message.Position askedAgain() {
    Message.Position position = following();
    synchronize(position, SyncPlan.Kind.DIFF, last());
    receive(append(position, last(), Zxid.of(1, 2)));
    return (Message.Position) ((Effect.Send) receive(new Message.NewLeader(2)).get(0)).message();
  }

  @Test
  void cutBelowWhatIsCommitted_halts() {
    Message.Position again = askedAgain();
    assertThat(again.floorZxid()).isEqualTo(Zxid.of(1, 2));
    List<Effect> effects = synchronize(again, SyncPlan.Kind.TRUNC_DIFF, history.get(1));
    assertThat(((Effect.Halt) effects.get(0)).reason()).contains("entries that are committed");
  }

  /** TiKV 1287: an older snapshot replaced a newer state. */
  @Test
  void snapshotBelowWhatIsCommitted_halts() {
    Message.Position again = askedAgain();
    List<Effect> effects = synchronize(again, SyncPlan.Kind.SNAP, history.get(1));
    assertThat(effects).hasSize(1);
    assertThat(((Effect.Halt) effects.get(0)).reason())
        .contains("not newer than the entries that it must keep");
  }

  @Test
  void gap_isAnsweredByANewPosition() {
    Message.Position position = following();
    synchronize(position, SyncPlan.Kind.DIFF, last());
    LogEntry missed = epochRecordAfter(last());
    LogEntry next = entry(missed.chainHash(), Zxid.of(2, 1), EntryKind.COMMANDS, new byte[] {2});
    List<Effect> effects = receive(append(position, missed, 0, next));
    Message.Position anew = (Message.Position) ((Effect.Send) effects.get(0)).message();
    assertThat(anew.syncId()).isNotEqualTo(position.syncId());
    assertThat(anew.lastZxid()).isEqualTo(Zxid.of(1, 2));
    // Messages of the old synchronization are dropped from now on.
    assertThat(receive(append(position, last(), 0, missed))).isEmpty();
  }

  /** The old plan was made for another position, so it could cut the wrong entries. */
  @Test
  void planOfAnEarlierSynchronization_isIgnored() {
    Message.Position first = following();
    synchronize(first, SyncPlan.Kind.DIFF, last());
    receive(new Message.NewLeader(2));

    assertThat(synchronize(first, SyncPlan.Kind.TRUNC_DIFF, history.get(1))).isEmpty();
  }

  @Test
  void ownWritesUnderWay_positionWaitsForThem() {
    Message.Position position = following();
    synchronize(position, SyncPlan.Kind.DIFF, last());
    LogEntry record = epochRecordAfter(last());
    receive(append(position, last(), 0, record));
    assertThat(receive(new Message.NewLeader(2)))
        .noneMatch(
            effect ->
                effect instanceof Effect.Send send && send.message() instanceof Message.Position);
    List<Effect> effects = step(new Input.Appended(record.zxid()));
    assertThat(effects)
        .noneMatch(
            effect -> effect instanceof Effect.Send send && send.message() instanceof Message.Ack);
    Message.Position anew = (Message.Position) ((Effect.Send) effects.get(0)).message();
    assertThat(anew.lastZxid()).isEqualTo(Zxid.of(2, 0));
  }

  /**
   * Each start draws a new incarnation. If an earlier one reappears, its process must still be
   * running.
   */
  @Test
  void incarnationThatComesBack_isASecondServerOfThatId() {
    following();
    step(new Input.PeerUp(3));
    for (long incarnation : new long[] {33, 34, 34}) {
      assertThat(noticesOf(incarnation)).isEmpty();
    }
    assertThat(noticesOf(33)).singleElement().asString().contains("two servers run as server 3");
  }

  private List<String> noticesOf(long incarnation) {
    Message hello = new Message.Hello(CLUSTER, incarnation, List.of(), true, 2, MEMBERSHIP);
    return step(new Input.Receive(3, hello)).stream()
        .filter(effect -> effect instanceof Effect.Notice)
        .map(effect -> ((Effect.Notice) effect).text())
        .toList();
  }

  @Test
  void lowerEpoch_isRefusedWithThePromise() {
    following();
    assertThat(receive(new Message.NewLeader(1)))
        .containsExactly(new Effect.Send(LEADER, new Message.EpochRefused(1, 2, INCARNATION)));
  }

  /** Two votes in one epoch could elect two leaders. */
  @Test
  void vote_goesToOneCandidateOfAnEpoch_asOftenAsItAsks() {
    following();
    step(new Input.PeerUp(3));
    step(new Input.Receive(3, new Message.Hello(CLUSTER, 33, List.of(), true, 2, MEMBERSHIP)));
    Message request = new Message.VoteRequest(9, Zxid.of(1, 9), false);
    Effect granted = new Effect.Send(LEADER, new Message.VoteReply(9, true, 9, INCARNATION));
    receive(request);
    assertThat(step(new Input.HardStateSaved())).contains(granted);
    step(new Input.PeerDown(LEADER, "lost"));

    assertThat(step(new Input.Receive(3, request)))
        .contains(new Effect.Send(3, new Message.VoteReply(9, false, 9, INCARNATION)));

    step(new Input.PeerUp(LEADER));
    receive(new Message.Hello(CLUSTER, 11, List.of(), true, 2, MEMBERSHIP));
    receive(request);
    assertThat(step(new Input.HardStateSaved())).contains(granted);
  }

  @Test
  void otherCandidate_isRefusedWhileTheLeaderIsHeard() {
    following();
    step(new Input.PeerUp(3));
    step(new Input.Receive(3, new Message.Hello(CLUSTER, 33, List.of(), true, 2, MEMBERSHIP)));
    assertThat(step(new Input.Receive(3, new Message.VoteRequest(9, Zxid.of(1, 9), false))))
        .containsExactly(new Effect.Send(3, new Message.VoteReply(9, false, 2, INCARNATION)));
    assertThat(step(new Input.Receive(3, new Message.PreVote(1, false, Zxid.of(1, 9)))))
        .containsExactly(new Effect.Send(3, new Message.PreVoteReply(1, false, 2, INCARNATION)));
  }
}
