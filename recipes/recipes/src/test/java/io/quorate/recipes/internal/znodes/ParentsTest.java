package io.quorate.recipes.internal.znodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.CreateOptions;
import io.quorate.client.Created;
import io.quorate.client.NoNodeException;
import io.quorate.client.NodeExistsException;
import io.quorate.client.QuorateClient;
import io.quorate.client.SessionLostException;
import io.quorate.client.UnavailableException;
import io.quorate.data.ZnodeStat;
import io.quorate.recipes.internal.FakeClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ParentsTest {
  private final List<String> sent = new ArrayList<>();
  private final List<CompletableFuture<Created>> answers = new ArrayList<>();

  /** A client that supports only creates, and answers when the test tells it to. */
  private final QuorateClient client =
      FakeClient.of(
          (self, method, arguments) -> {
            assertThat(method.getName()).isEqualTo("createAsync");
            sent.add(arguments[0] + " " + ((CreateOptions) arguments[2]).mode());
            answers.add(new CompletableFuture<>());
            return answers.get(answers.size() - 1);
          });

  @Test
  void create_leavesTheParentsToTheEnsemble_andDoesNotWaitForAnswers() {
    CompletableFuture<?> done = Parents.create(client, "/a/b/c");

    assertThat(sent).containsExactly("/a/b/c CONTAINER");
    assertThat(done).isNotDone();
  }

  @Test
  void create_atAnOlderEnsemble_sendsEachOnce_parentsFirst_withoutWaitingForAnswers() {
    CompletableFuture<?> done = atAnOlderEnsemble(Parents.create(client, "/a/b/c"));

    assertThat(sent).containsExactly("/a CONTAINER", "/a/b CONTAINER", "/a/b/c CONTAINER");
    assertThat(done).isNotDone();
  }

  /** Refuses the first attempt, and forgets it. */
  private CompletableFuture<?> atAnOlderEnsemble(CompletableFuture<?> done) {
    CompletableFuture<Created> first = answers.get(0);
    sent.clear();
    answers.clear();
    first.completeExceptionally(new NoNodeException("the parent is missing", "", 0));
    return done;
  }

  @Test
  void create_failsWithTheFirstFailureInOrder() {
    CompletableFuture<?> done = atAnOlderEnsemble(Parents.create(client, "/a/b"));

    answers.get(1).completeExceptionally(new UnavailableException("second"));
    answers.get(0).completeExceptionally(new SessionLostException("first"));

    assertThat(done)
        .isCompletedExceptionally()
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withCauseInstanceOf(SessionLostException.class);
  }

  @Test
  void create_beginsAgain_whenTheEnsembleDeletesAnEmptyParentMeanwhile() {
    CompletableFuture<?> done = atAnOlderEnsemble(Parents.create(client, "/a/b"));

    answers.get(0).completeExceptionally(new NodeExistsException("/a is there", "/a", 0));
    answers.get(1).completeExceptionally(new NoNodeException("/a is gone", "/a/b", 0));

    assertThat(done).isNotDone();
    assertThat(sent).hasSize(4);
    answers.get(2).complete(created("/a"));
    answers.get(3).complete(created("/a/b"));
    assertThat(done).isCompleted();
  }

  private static Created created(String path) {
    return new Created(path, new ZnodeStat(1, 1, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0));
  }
}
