package io.quorate.samples.tour;

import io.quorate.samples.tour.Transcript.Line;
import io.quorate.samples.tour.app.FencedStore;
import io.quorate.samples.tour.app.Mistake;
import java.util.stream.Collectors;

/**
 * One invoice, one lock: it outlives the leader of the ensemble, and whoever sleeps too long with
 * it writes in vain.
 */
final class LockAct {
  private static final int TURNS = 6;
  private static final int WRITES = 5;

  private LockAct() {}

  static void play(Stage stage) throws InterruptedException {
    stage.apps().tellAll("PLAY lock");
    Line first = stage.hear("GRANT", 1);
    stage.say(
        "%s holds /locks/invoice-7, token %s, safe for %d ms",
        first.who(), first.number(0), first.number(1));
    stage.hear("GRANT", TURNS);
    if (stage.store().staleTried() > 0) {
      throw new TourFailure(
          "expected tokens to grow from grant to grant, but the store refused one");
    }
    stage.say(
        "%d grants in turn, with growing tokens: %s",
        TURNS,
        stage.transcript().heard("GRANT").stream()
            .limit(TURNS)
            .map(Line::who)
            .collect(Collectors.joining(" ")));

    stage.apps().tellAll("HOLD");
    Line held = stage.hear("HOLDING", 1);
    killLeader(stage, held);
    freezeHolder(stage, held);
    stage.apps().tellAll("GO");
  }

  private static void killLeader(Stage stage, Line held) throws InterruptedException {
    int gaps = stage.transcript().heard("GAP").size();
    int losses = stage.transcript().heard("LOST").size();
    int leader = stage.killLeader();
    awaitWrites(stage);
    long gapMillis =
        stage.transcript().heard("GAP").stream()
            .skip(gaps)
            .mapToLong(gap -> gap.number(0))
            .max()
            .orElse(0);
    for (Line loss : stage.transcript().heard("LOST").stream().skip(losses).toList()) {
      throw new TourFailure(
          loss.who() + " lost the lock with the leader of the ensemble: " + loss.word(1));
    }
    stage.say(
        "kill -9 the leader, server %d: %d leads, longest write gap %d ms, %s keeps the lock",
        stage.servers().port(leader),
        stage.servers().port(stage.await("a new leader", stage.servers()::leader)),
        gapMillis,
        held.who());
    stage.servers().startAgain(leader);
  }

  private static void freezeHolder(Stage stage, Line held) throws InterruptedException {
    ChildProcess frozen = stage.apps().get(held.who());
    int grants = stage.transcript().heard("GRANT").size();
    frozen.freeze();
    stage.say("SIGSTOP %s, for longer than its session lives", held.who());
    Line next = stage.hear("GRANT", grants + 1);
    stage.say("%s is granted the lock, token %s", next.who(), next.number(0));
    awaitWrites(stage);

    FencedStore store = stage.store();
    frozen.thaw();
    stage.until("the stale write of " + held.who(), () -> store.staleTried() > 0);
    long taken = store.staleTaken();
    stage.say(
        "SIGCONT %s: it writes with token %s: %s",
        held.who(), held.number(0), taken == 0 ? "REFUSED" : "TAKEN, over the newer one");
    stage.check(
        Mistake.FENCING,
        taken == 0,
        "expected no stale write that the store takes, found %d",
        taken);
    stage.hear("LOST", 1);
  }

  private static void awaitWrites(Stage stage) throws InterruptedException {
    long before = stage.store().accepted();
    stage.until("writes", () -> stage.store().accepted() > before + WRITES);
  }
}
