package io.quorate.server.blackbox;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.session.SessionOutput.Reason;
import io.quorate.client.session.SessionRequest;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WatchEvent;
import io.quorate.data.internal.WatchKind;
import io.quorate.data.internal.WriteOp;
import io.quorate.data.internal.Zxid;
import io.quorate.server.codec.CommandCodec;
import io.quorate.server.replication.EntryKind;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.sim.HistoryModel;
import io.quorate.server.statemachine.Command;
import io.quorate.server.statemachine.UsualWrite;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Goal: a correct history passes, and each kind of wrong answer is reported under its rule. */
class HistoryJudgeTest {
  private static final String BOX = "/box";
  private static final String REGISTER = "/box/r";

  private final List<LogEntry> log = new ArrayList<>();
  private final HistoryModel model = new HistoryModel();
  private final List<Heard> history = new ArrayList<>();
  private final Watch all = new Watch(1, BOX, true);
  private final Watch once = new Watch(2, REGISTER, false);
  private final long session;
  private long number;
  private long calls;

  /** A session that creates a register, watches it, sets it twice and reads it. */
  HistoryJudgeTest() {
    append(EntryKind.EPOCH, new byte[0]);
    session = append(new Command.OpenSession(1, 1, new byte[32], 5_000, "test"));
    write(new WriteOp.Create(BOX, null, CreateMode.PERSISTENT));
    hear(
        call(new SessionRequest.AddWatch(1, BOX, WatchKind.PERSISTENT_RECURSIVE, all), all),
        new OpResult.Done());
    told(all, WatchEvent.Type.NODE_CREATED, last() + 1);
    write(new WriteOp.Create(REGISTER, data("one"), CreateMode.PERSISTENT));
    read(false, once);
    told(all, WatchEvent.Type.NODE_DATA_CHANGED, last() + 1);
    told(once, WatchEvent.Type.NODE_DATA_CHANGED, last() + 1);
    write(new WriteOp.SetData(REGISTER, data("two"), WriteOp.ANY_VERSION));
    told(all, WatchEvent.Type.NODE_DATA_CHANGED, last() + 1);
    write(new WriteOp.SetData(REGISTER, data("three"), WriteOp.ANY_VERSION));
    read(true, null);
  }

  private static byte[] data(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  private long last() {
    return log.get(log.size() - 1).zxid();
  }

  private void append(EntryKind kind, byte[] payload) {
    boolean first = log.isEmpty();
    long zxid = first ? Zxid.of(1, 0) : last() + 1;
    long hash = first ? 0 : log.get(log.size() - 1).chainHash();
    log.add(LogEntry.following(hash, zxid, 1_000 + zxid, kind, payload));
    HistoryModel.steps(log.subList(log.size() - 1, log.size())).forEach(model::apply);
  }

  private long append(Command command) {
    append(EntryKind.COMMANDS, CommandCodec.encode(command));
    return last();
  }

  private Call call(SessionRequest request, @Nullable Watch watch) {
    return new Call(++calls, request, log.isEmpty() ? 0 : last(), watch);
  }

  private void hear(Call call, OpResult result) {
    history.add(new Heard.Answered(call, session, result, last()));
  }

  private void told(Watch watch, WatchEvent.Type type, long zxid) {
    history.add(new Heard.Told(watch, new WatchEvent(type, REGISTER, zxid, null, null)));
  }

  private void write(WriteOp op) {
    Call call = call(new SessionRequest.Write(op), null);
    append(UsualWrite.of(session, session, ++number, 0, op));
    OpResult answer = model.answer();
    assertThat(answer).isNotNull();
    hear(call, answer);
  }

  private void read(boolean linearizable, @Nullable Watch watch) {
    ReadOp get = new ReadOp.Get(REGISTER);
    SessionRequest request =
        watch == null
            ? SessionRequest.Read.plain(get, linearizable)
            : new SessionRequest.Read(get, linearizable, watch.id(), watch);
    hear(call(request, watch), model.read(get, session));
  }

  private List<String> problems() {
    return new HistoryJudge(log, List.of(history), new Tally()).judge();
  }

  private void assertFound(String rule) {
    assertThat(problems()).isNotEmpty().anyMatch(problem -> problem.startsWith(rule + " "));
  }

  private Heard.Answered answered(int fromEnd) {
    return (Heard.Answered) history.get(history.size() - 1 - fromEnd);
  }

  private void replaceLast(OpResult result, long zxid) {
    Heard.Answered right = answered(0);
    history.set(history.size() - 1, new Heard.Answered(right.call(), session, result, zxid));
  }

  @Test
  void rightHistory_passes() {
    assertThat(problems()).isEmpty();
  }

  @Test
  void readOfAnotherState_isFound() {
    OpResult.Data right = (OpResult.Data) answered(0).result();
    replaceLast(new OpResult.Data(data("two"), right.stat()), last());
    assertFound("C1");
  }

  @Test
  void answerAtAZxidThatIsLost_isFound() {
    replaceLast(answered(0).result(), last() + 1);
    assertFound("C1");
  }

  /**
   * The answer is correct for its zxid but stale, because the previous set was already
   * acknowledged.
   */
  @Test
  void staleLinearizableRead_isFound() {
    HistoryModel before = new HistoryModel();
    HistoryModel.steps(log.subList(0, log.size() - 1)).forEach(before::apply);
    replaceLast(before.read(new ReadOp.Get(REGISTER), session), last() - 1);
    assertFound("C8");
    assertFound("C4");
  }

  @Test
  void writeThatHappenedTwice_isFound() {
    WriteOp again = new WriteOp.SetData(REGISTER, data("three"), WriteOp.ANY_VERSION);
    append(UsualWrite.of(session, session, ++number, 0, again));
    assertFound("M2");
  }

  @Test
  void refusedWriteThatHappened_isFound() {
    Call call = answered(1).call();
    history.set(history.size() - 2, new Heard.Unanswered(call, Reason.UNAVAILABLE));
    assertFound("M2");
  }

  @Test
  void answersOutOfOrder_areFound() {
    history.add(history.remove(history.size() - 2));
    assertFound("C2");
  }

  @Test
  void expiryOfAnOpenSession_isFound() {
    history.add(new Heard.SessionEnded(session, "SESSION_EXPIRED: so they say"));
    assertFound("E8");
  }

  @Test
  void missedEvent_isFound() {
    history.remove(history.size() - 3);
    assertFound("W4");
  }

  @Test
  void eventAfterTheAnswerThatShowsIt_isFound() {
    history.add(history.size() - 1, history.remove(history.size() - 3));
    assertFound("W4");
  }

  @Test
  void eventToldTwice_isFound() {
    history.add(history.get(history.size() - 3));
    assertFound("W4");
  }

  @Test
  void oneShotWatchThatNeverFires_isFound() {
    history.removeIf(heard -> heard instanceof Heard.Told told && told.watch().equals(once));
    assertFound("W4");
  }

  @Test
  void oneShotWatchThatFiresTwice_isFound() {
    history.add(
        new Heard.Told(
            once, new WatchEvent(WatchEvent.Type.NODE_DATA_CHANGED, REGISTER, last(), null, null)));
    assertFound("W4");
  }
}
