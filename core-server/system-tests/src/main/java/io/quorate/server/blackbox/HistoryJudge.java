package io.quorate.server.blackbox;

import io.quorate.client.session.SessionOutput.Reason;
import io.quorate.client.session.SessionRequest;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.WriteOp;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.sim.HistoryModel;
import io.quorate.server.statemachine.Command;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks the clients' histories against the log that the servers agreed on. Every answer carries
 * the zxid at which it must be correct, so no search is needed. The rules and their names are those
 * of the simulator's checkers. See {@code docs/invariants.md}.
 */
final class HistoryJudge {
  private final HistoryModel model = new HistoryModel();
  private final List<LogEntry> log;
  private final List<List<Heard>> histories;
  private final Tally tally;
  private final List<String> problems = new ArrayList<>();

  /** How often a create or a set with the given data took effect. */
  private final Map<String, Integer> happened = new HashMap<>();

  /** Digest of the state at the end of the log. */
  private long digest;

  HistoryJudge(List<LogEntry> log, List<List<Heard>> histories, Tally tally) {
    this.log = log;
    this.histories = histories;
    this.tally = tally;
  }

  /** Returns the violations. */
  List<String> judge() {
    answersMatchTheModel();
    digest = model.digest();
    for (int client = 0; client < histories.size(); client++) {
      List<Heard> history = histories.get(client);
      String name = "client " + client;
      writesHappenOnce(name, history);
      sessionsKeepTheirOrder(name, history);
      new WatchJudge(name, model, tally, problems).judge(history);
    }
    return problems;
  }

  long digest() {
    return digest;
  }

  private void problem(String rule, String who, String format, Object... arguments) {
    problems.add(rule + " " + who + ": " + String.format(Locale.ROOT, format, arguments));
  }

  // --- C1: every answer is what the model says at its zxid ---------------------------------------

  private void answersMatchTheModel() {
    TreeMap<Long, List<Heard.Answered>> answers = new TreeMap<>();
    for (List<Heard> history : histories) {
      for (Heard heard : history) {
        if (heard instanceof Heard.Answered answered && isOfTheLog(answered)) {
          answers.computeIfAbsent(answered.zxid(), zxid -> new ArrayList<>()).add(answered);
        }
      }
    }
    for (HistoryModel.Step step : HistoryModel.steps(log)) {
      String difference = model.apply(step);
      if (difference != null) {
        problem("S5", "state machine", "0x%x %s", step.zxid(), difference);
      }
      count();
      List<Heard.Answered> here = answers.remove(step.zxid());
      if (here != null) {
        here.forEach(this::matches);
      }
    }
    answers.forEach(
        (zxid, lost) ->
            problem("C1", "log", "0x%x was answered and is in no log: %s", zxid, lost.get(0)));
  }

  private void matches(Heard.Answered answered) {
    if (answered.call().request() instanceof SessionRequest.Read read) {
      tally.add(read.linearizable() ? "linearizable reads" : "reads");
      expect(answered, model.read(read.op(), answered.session()));
    } else if (answered.call().request() instanceof SessionRequest.Write write) {
      tally.add(answered.result() instanceof OpResult.Failure ? "writes refused" : "writes");
      if (write.op() instanceof WriteOp.Multi) {
        tally.add(answered.result() instanceof OpResult.Failure ? "multis refused" : "multis done");
      }
      if (!model.isWrite(answered.session(), write.op())) {
        problem("C1", "log", "%s, but there is %s", answered, model.command());
        return;
      }
      OpResult expected = model.answer();
      if (expected != null) {
        expect(answered, expected);
      } else {
        problem("M2", "log", "%s, but that entry only repeats a write", answered);
      }
    }
  }

  private void expect(Heard.Answered answered, OpResult expected) {
    if (!HistoryModel.same(expected, answered.result())) {
      problem("C1", "log", "%s, expected %s", answered, expected);
    }
  }

  /** A server that refuses a call before the log gives no state to compare with. */
  private static boolean isOfTheLog(Heard.Answered answered) {
    if (answered.zxid() == 0) {
      return false;
    }
    return !(answered.result() instanceof OpResult.Failure failure)
        || switch (failure.code()) {
          case SESSION_EXPIRED,
              SESSION_MOVED,
              OVERLOADED,
              SHARE_EXCEEDED,
              INSUFFICIENT_SPACE,
              REQUEST_TOO_LARGE,
              TOO_MANY_IN_FLIGHT,
              NOT_SERVING ->
              false;
          default -> true;
        };
  }

  private void count() {
    Command command = model.command();
    if (command == null) {
      tally.add("epochs and memberships");
    } else if (command instanceof Command.ExpireSession) {
      tally.add("sessions expired");
    } else if (command instanceof Command.AttachSession) {
      tally.add("sessions moved");
    } else if (command instanceof Command.Write write
        && model.answer() != null
        && !(model.answer() instanceof OpResult.Failure)) {
      for (String tag : tags(write.op())) {
        happened.merge(tag, 1, Integer::sum);
      }
      if (write.op() instanceof WriteOp.Create create) {
        tally.add(create.mode().isEphemeral() ? "ephemerals" : "persistent znodes");
        tally.add(create.mode() == CreateMode.EPHEMERAL ? "plain names" : "sequential names");
      }
    } else if (command instanceof Command.Write && model.answer() == null) {
      tally.add(Tally.LUCK + "writes sent again");
    }
  }

  // --- M2: exactly once --------------------------------------------------------------------------

  private static List<String> tags(WriteOp op) {
    List<String> tags = new ArrayList<>();
    if (op instanceof WriteOp.Multi multi) {
      multi.ops().forEach(each -> tags.addAll(tags(each)));
    } else if (op instanceof WriteOp.Create create && create.data() != null) {
      tags.add(new String(create.data(), StandardCharsets.US_ASCII));
    } else if (op instanceof WriteOp.SetData set && set.data() != null) {
      tags.add(new String(set.data(), StandardCharsets.US_ASCII));
    }
    return tags;
  }

  private void writesHappenOnce(String name, List<Heard> history) {
    for (Heard heard : history) {
      int least = 0;
      int most = 0;
      Call call;
      if (heard instanceof Heard.Answered answered) {
        call = answered.call();
        boolean ended = isSessionOver(answered.result());
        least = answered.result() instanceof OpResult.Failure ? 0 : 1;
        most = ended ? 1 : least;
      } else if (heard instanceof Heard.Unanswered unanswered) {
        call = unanswered.call();
        boolean unknown = unanswered.reason() == Reason.OUTCOME_UNKNOWN;
        tally.add(unknown ? "outcomes unknown" : Tally.LUCK + "calls that certainly did nothing");
        most = unknown ? 1 : 0;
      } else {
        continue;
      }
      if (call.request() instanceof SessionRequest.Write write) {
        for (String tag : tags(write.op())) {
          int times = happened.getOrDefault(tag, 0);
          if (times < least || times > most) {
            problem("M2", name, "%s, and it happened %d times", heard, times);
          }
        }
      }
    }
  }

  private static boolean isSessionOver(OpResult result) {
    return result instanceof OpResult.Failure failure
        && (failure.code() == ErrorCode.SESSION_EXPIRED
            || failure.code() == ErrorCode.SESSION_MOVED);
  }

  // --- C2, C3, C4, C8, E8: the order of a session, what is known is seen, ended is ended ---------

  private void sessionsKeepTheirOrder(String name, List<Heard> history) {
    long session = 0;
    long number = 0;
    long seen = 0;
    long written = 0;
    long synced = 0;
    for (Heard heard : history) {
      if (heard instanceof Heard.SessionEnded ended) {
        tally.add(Tally.LUCK + "sessions lost");
        if (ended.reason().startsWith("SESSION_EXPIRED") && model.isOpen(ended.session())) {
          problem("E8", name, "%s, but it is open", heard);
        }
      }
      if (!(heard instanceof Heard.Answered answered) || answered.zxid() == 0) {
        continue;
      }
      Call call = answered.call();
      if (answered.session() != session) {
        session = answered.session();
        number = 0;
        seen = 0;
        written = 0;
        synced = 0;
      }
      if (call.number() <= number) {
        problem("C2", name, "%s after call %d", answered, number);
      }
      number = call.number();
      if (call.request() instanceof SessionRequest.Write) {
        if (answered.zxid() <= written) {
          problem("C3", name, "%s after an earlier write at 0x%x", answered, written);
        }
        written = answered.zxid();
      } else if (answered.zxid() < Math.max(seen, synced)) {
        problem("C4", name, "%s after 0x%x was seen", answered, Math.max(seen, synced));
      }
      if (call.isLinearizable() && answered.zxid() < call.knownZxid()) {
        problem("C8", name, "%s, though 0x%x was known before", answered, call.knownZxid());
      }
      if (call.request() instanceof SessionRequest.Sync) {
        synced = Math.max(synced, call.knownZxid());
      }
      seen = Math.max(seen, answered.zxid());
    }
  }
}
