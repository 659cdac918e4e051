package io.quorate.samples.tour;

import io.quorate.client.NoNodeException;
import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.samples.tour.Transcript.Line;
import io.quorate.samples.tour.app.Mistake;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * One report, written by whoever leads: an operator deletes the znode of the first leader, the
 * second is killed, and still no line of an earlier leader follows one of a later.
 */
final class LeaderAct {
  private static final String ELECTION = "/leaders/report";
  private static final String REPORT = "/report";
  private static final int LINES = 10;

  private LeaderAct() {}

  static void play(Stage stage) throws InterruptedException {
    stage.client().create(REPORT, null);
    stage.apps().tellAll("PLAY leader");
    stage.hear("STANDS", stage.apps().all().size());
    Line first = stage.hear("GRANT", 1);
    awaitLines(stage);
    stage.say("%s leads and writes the report, epoch %s", first.who(), first.number(0));

    long deletedNanos = System.nanoTime();
    stage.client().delete(znodeOf(first.who(), stage.client()));
    Line second = stage.hear("GRANT", 2);
    stage.say(
        "an operator deletes its znode: %s leads after %d ms",
        second.who(), (second.nanos() - deletedNanos) / 1_000_000);
    awaitLines(stage);

    long killedNanos = System.nanoTime();
    stage.apps().killAndStartAgain(second.who());
    Line third = stage.hear("GRANT", 3);
    stage.say(
        "kill -9 %s: %s leads after %d ms, when the session is over",
        second.who(), third.who(), (third.nanos() - killedNanos) / 1_000_000);
    awaitLines(stage);

    List<Long> epochs = epochs(stage.client());
    long late = epochs.size() - inOrder(epochs);
    stage.say("%d lines, %d of them by a leader of the past", epochs.size(), late);
    stage.check(
        Mistake.GUARD, late == 0, "expected no line after one of a later leader, found %d", late);
  }

  /** The order of the names does not show the leader, because they begin with a rank. */
  private static String znodeOf(String participant, QuorateClient client)
      throws InterruptedException {
    for (String name : client.children(ELECTION).names()) {
      String path = ELECTION + "/" + name;
      if (name.startsWith("participant-") && belongsTo(participant, path, client)) {
        return path;
      }
    }
    throw new TourFailure(
        "expected a znode of " + participant + " in " + ELECTION + ", found none");
  }

  private static boolean belongsTo(String participant, String path, QuorateClient client)
      throws InterruptedException {
    try {
      return participant.equals(new String(client.get(path).data(), StandardCharsets.UTF_8));
    } catch (NoNodeException e) {
      return false; // a waiter has queued again
    }
  }

  private static void awaitLines(Stage stage) throws InterruptedException {
    long before = lines(stage.client());
    stage.until("lines of the report", () -> lines(stage.client()) > before + LINES);
  }

  private static long lines(QuorateClient client) {
    return client.subtreeCountAsync(REPORT).join();
  }

  /** Of all lines, in the order in which they were written. */
  private static List<Long> epochs(QuorateClient client) throws InterruptedException {
    List<CompletableFuture<Znode>> reads = new ArrayList<>();
    for (String line : client.children(REPORT).names()) {
      reads.add(client.getAsync(REPORT + "/" + line));
    }
    List<Long> epochs = new ArrayList<>();
    for (CompletableFuture<Znode> read : reads) {
      String text = new String(client.join(read).data(), StandardCharsets.UTF_8);
      epochs.add(Long.parseLong(text.split(" ")[1]));
    }
    return epochs;
  }

  /** How many are at least as great as all before them. */
  private static long inOrder(List<Long> epochs) {
    long newest = 0;
    long count = 0;
    for (long epoch : epochs) {
      newest = Math.max(newest, epoch);
      count += epoch == newest ? 1 : 0;
    }
    return count;
  }
}
