package io.quorate.samples.tour;

import io.quorate.samples.tour.Transcript.Line;
import io.quorate.samples.tour.app.Mistake;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Who is there: one leaves and comes back, one is killed together with the leader of the ensemble.
 * All see the same changes in the same order, those of the acts before included.
 */
final class MembershipAct {

  private MembershipAct() {}

  static void play(Stage stage) throws InterruptedException {
    int all = stage.apps().all().size();
    stage.until("the dead of before to be gone", () -> stage.membership().members().size() == all);
    int before = changes(stage, Stage.TOUR).size();
    stage.apps().get("A").tell("LEAVE");
    stage.apps().get("A").tell("JOIN");
    awaitChanges(stage, before + 2);
    stage.say("A leaves and joins again");

    int leader = stage.killLeader();
    stage.apps().killAndStartAgain("C");
    stage.say("kill -9 C and the leader, server %d, at once", stage.servers().port(leader));
    awaitChanges(stage, before + 4);
    stage.servers().startAgain(leader);
    stage.say("another C joins, and the old one is gone when its session is over");
    compare(stage);
  }

  private static void awaitChanges(Stage stage, int count) throws InterruptedException {
    stage.until("changes", () -> changes(stage, Stage.TOUR).size() >= count);
  }

  /** What the tour itself was told of, everybody must have been, in the same order. */
  private static void compare(Stage stage) throws InterruptedException {
    List<Line> known = changes(stage, Stage.TOUR);
    stage.apps().tellAll("WHO"); // answered when all of that has been heard there
    stage.hear("WHO", stage.apps().all().size());
    List<String> counts = new ArrayList<>();
    for (ChildProcess app : stage.apps().all()) {
      long since = Math.max(readAt(stage, Stage.TOUR), readAt(stage, app.name()));
      List<String> expected = texts(known, since);
      List<String> heard = texts(changes(stage, app.name()), since);
      counts.add(app.name() + " " + heard.size());
      stage.check(
          Mistake.WATCH,
          Collections.indexOfSubList(heard, expected) == 0,
          "expected %s to hear of %s, found %s",
          app.name(),
          expected,
          heard);
    }
    stage.say("changes heard by each since it joined: %s; in one order", String.join(", ", counts));
  }

  /** All that one was told of, in the whole tour. */
  private static List<Line> changes(Stage stage, String who) {
    return stage.transcript().allFrom(who, "JOINED", "LEFT");
  }

  /** Zxid up to which that one last read who is there. */
  private static long readAt(Stage stage, String who) {
    List<Line> reads = stage.transcript().allFrom(who, "SEES");
    return reads.get(reads.size() - 1).number(0);
  }

  private static List<String> texts(List<Line> changes, long sinceZxid) {
    return changes.stream()
        .filter(line -> line.number(0) > sinceZxid)
        .map(line -> line.what() + " " + String.join(" ", line.words()))
        .toList();
  }
}
