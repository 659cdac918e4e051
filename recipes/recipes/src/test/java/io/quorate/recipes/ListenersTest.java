package io.quorate.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.recipes.group.SetPartitioner;
import io.quorate.recipes.internal.EnsembleFixture;
import io.quorate.recipes.leader.LeaderLatch;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;

/** Each call of an {@code on...} method adds a listener, and they are called in that order. */
class ListenersTest extends EnsembleFixture {
  private final BlockingQueue<String> told = new LinkedBlockingQueue<>();

  private List<String> takeTwo() throws InterruptedException {
    return List.of(take(told), take(told));
  }

  @Test
  void leaderLatch_callsAll_evenIfOneThrows() throws InterruptedException {
    try (LeaderLatch latch =
        Quorate.on(client("a"))
            .leader(path, "a")
            .onElected(term -> told.add("elected 1"))
            .onElected(term -> told.add("elected 2"))
            .onDeposed(
                term -> {
                  told.add("deposed 1");
                  throw new IllegalStateException("bug");
                })
            .onDeposed(term -> told.add("deposed 2"))
            .start()) {
      assertThat(latch).isNotNull();
      assertThat(takeTwo()).containsExactly("elected 1", "elected 2");
    }
    assertThat(takeTwo()).containsExactly("deposed 1", "deposed 2");
  }

  @Test
  void partitioner_callsAll() throws InterruptedException {
    try (SetPartitioner member =
        Quorate.on(client("a"))
            .partitioner(path, "a")
            .onTaken(item -> told.add("taken 1"))
            .onTaken(item -> told.add("taken 2"))
            .onGivenUp(item -> told.add("given up 1"))
            .onGivenUp(item -> told.add("given up 2"))
            .start()) {
      member.setItems(List.of("item"));
      assertThat(takeTwo()).containsExactly("taken 1", "taken 2");
    }
    assertThat(takeTwo()).containsExactly("given up 1", "given up 2");
  }
}
