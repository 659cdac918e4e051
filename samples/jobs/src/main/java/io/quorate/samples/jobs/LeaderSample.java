package io.quorate.samples.jobs;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.leader.LeaderLatch;
import io.quorate.recipes.leader.Participant;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Three nodes, one of which leads: one is asked to step down, then one is closed. */
public final class LeaderSample {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  public static void main(String... args) throws InterruptedException {
    try (SampleEnsemble ensemble = SampleEnsemble.of(args);
        QuorateClient one = ensemble.client("node-1");
        QuorateClient two = ensemble.client("node-2");
        QuorateClient three = ensemble.client("node-3")) {
      new LeaderSample(System.out::println).run(one, two, three);
    }
  }

  private final Consumer<String> out;
  private final BlockingQueue<String> told = new LinkedBlockingQueue<>();

  LeaderSample(Consumer<String> out) {
    this.out = out;
  }

  void run(QuorateClient one, QuorateClient two, QuorateClient three) throws InterruptedException {
    try (LeaderLatch first = start(one, "node-1", 0);
        LeaderLatch second = start(two, "node-2", 2);
        LeaderLatch third = start(three, "node-3", 1)) {
      long token = tokenOf(first);
      out.accept("queue     " + ids(third.participants()));

      second.depose(); // any of them may ask; the old leader queues again
      hear("node-1 deposed");
      hear("node-2 elected");
      awaitQueued(first, "node-1");
      out.accept("tokens    grow: " + (tokenOf(second) > token));

      second.close();
      hear("node-2 deposed");
      hear("node-3 elected");
      out.accept("queue     " + ids(first.participants()));
    }
  }

  private LeaderLatch start(QuorateClient client, String id, int rank) throws InterruptedException {
    LeaderLatch latch =
        Quorate.on(client)
            .leader("/leaders/report", id)
            .rank(rank) // without ranks, the newest process leads next
            .onElected(term -> told.add(id + " elected")) // start your jobs here,
            .onDeposed(
                term ->
                    told.add(id + " deposed")) // and end them here: the next leader waits for it
            .start();
    if (id.equals("node-1")) {
      hear("node-1 elected");
    } else {
      awaitQueued(latch, id);
    }
    return latch;
  }

  /** So that the queue of this sample is always the same. */
  private static void awaitQueued(LeaderLatch latch, String id) throws InterruptedException {
    SampleEnsemble.until(
        id + " in the queue", () -> ids(latch.participantsAsync().join()).contains(id));
  }

  private void hear(String expected) throws InterruptedException {
    String heard = told.poll(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    if (!expected.equals(heard)) {
      throw new IllegalStateException("expected '" + expected + "', heard '" + heard + "'");
    }
    out.accept("heard     " + heard);
  }

  private static long tokenOf(LeaderLatch latch) throws InterruptedException {
    return latch.await(TIMEOUT).fencingToken();
  }

  private static List<String> ids(List<Participant> participants) {
    return participants.stream().map(Participant::id).toList();
  }
}
