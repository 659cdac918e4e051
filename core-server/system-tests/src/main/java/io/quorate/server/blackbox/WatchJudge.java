package io.quorate.server.blackbox;

import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.WatchEvent;
import io.quorate.server.sim.HistoryModel;
import io.quorate.server.tree.AppliedChange;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * W1, W4: a watch receives each matching change once, in order, and before any answer that shows
 * the change. This also holds after a move to another server.
 *
 * <p>After a RESYNC, the client cannot know at which zxid the events resume. The check then
 * restarts at the watch's next event.
 */
final class WatchJudge {
  /** The progress of one watch. */
  private static final class State {
    /** All events up to this zxid were received. Negative if unknown. */
    long toldZxid;

    /** The events of the next entry that were received so far. */
    final List<WatchEvent> partly = new ArrayList<>();

    State(long toldZxid) {
      this.toldZxid = toldZxid;
    }
  }

  private final String client;
  private final HistoryModel model;
  private final Tally tally;
  private final List<String> problems;
  private final Map<Watch, State> held = new LinkedHashMap<>();
  private final Set<Watch> fired = new HashSet<>();

  WatchJudge(String client, HistoryModel model, Tally tally, List<String> problems) {
    this.client = client;
    this.model = model;
    this.tally = tally;
    this.problems = problems;
  }

  void judge(List<Heard> history) {
    for (Heard heard : history) {
      if (heard instanceof Heard.Told told) {
        tally.add(told.watch().persistent() ? "events of persistent watches" : "one-shot watches");
        told(told);
      } else if (heard instanceof Heard.Resynced resynced) {
        tally.add(Tally.LUCK + "resyncs");
        resynced(resynced.watch());
      } else if (heard instanceof Heard.SessionEnded) {
        held.keySet().removeIf(watch -> !watch.persistent());
        held.values().forEach(state -> state.toldZxid = -1);
      } else if (heard instanceof Heard.Answered answered && answered.zxid() != 0) {
        shown(answered);
      }
    }
  }

  private void problem(String format, Object... arguments) {
    problems.add("W4 " + client + ": " + String.format(Locale.ROOT, format, arguments));
  }

  private List<AppliedChange> due(Watch watch, long after, long upTo) {
    List<AppliedChange> due = new ArrayList<>();
    for (AppliedChange change : model.changes(after, upTo)) {
      if (watch.covers(change)) {
        due.add(change);
      }
    }
    return due;
  }

  private void told(Heard.Told told) {
    Watch watch = told.watch();
    WatchEvent event = told.event();
    if (!watch.persistent()) {
      if (!fired.add(watch)) {
        problem("%s fires twice: %s", watch, event);
      }
      // Null if the watch fires before the answer that set it has arrived.
      State state = held.remove(watch);
      if (state != null && due(watch, state.toldZxid, event.zxid()).isEmpty()) {
        problem("%s, left at 0x%x, fires without a reason: %s", watch, state.toldZxid, event);
      }
      return;
    }
    State state = held.computeIfAbsent(watch, key -> new State(-1));
    if (state.toldZxid < 0) {
      state.toldZxid = event.zxid() - 1;
      state.partly.clear();
    }
    List<AppliedChange> missing = due(watch, state.toldZxid, event.zxid());
    int index = state.partly.size();
    if (index >= missing.size() || !isOf(missing.get(index), event)) {
      problem("%s is told %s after %s, due are %s", watch, event, state.partly, missing);
      state.toldZxid = -1;
      return;
    }
    state.partly.add(event);
    if (index + 1 == missing.size()) {
      state.toldZxid = event.zxid();
      state.partly.clear();
    }
  }

  private static boolean isOf(AppliedChange change, WatchEvent event) {
    return change.zxid() == event.zxid()
        && change.type() == event.type()
        && change.path().equals(event.path());
  }

  private void resynced(Watch watch) {
    if (watch.persistent()) {
      held.computeIfAbsent(watch, key -> new State(-1)).toldZxid = -1;
    } else {
      held.remove(watch);
    }
  }

  private void shown(Heard.Answered answered) {
    held.forEach(
        (watch, state) -> {
          List<AppliedChange> missed =
              state.toldZxid < 0 ? List.of() : due(watch, state.toldZxid, answered.zxid());
          if (!missed.isEmpty()) {
            problem(
                "%s, told up to 0x%x, missed %s before %s",
                watch, state.toldZxid, missed, answered);
            state.toldZxid = -1;
          } else if (state.toldZxid >= 0 && watch.persistent()) {
            state.toldZxid = Math.max(state.toldZxid, answered.zxid());
          }
        });
    Watch left = answered.call().watch();
    if (left != null && !fired.contains(left) && !(answered.result() instanceof OpResult.Failure)) {
      held.putIfAbsent(left, new State(answered.zxid()));
    }
  }
}
