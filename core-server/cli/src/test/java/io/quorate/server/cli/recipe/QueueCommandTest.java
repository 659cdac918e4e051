package io.quorate.server.cli.recipe;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.recipes.Codec;
import io.quorate.recipes.Grant;
import io.quorate.recipes.queue.Item;
import io.quorate.recipes.queue.QueueConsumer;
import io.quorate.recipes.queue.WorkQueue;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ForkJoinPool;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Goal: operators can see and repair a queue. Method: runs the commands against real queues. */
@QuorateEnsemble(servers = 1)
@Tag("slow")
class QueueCommandTest {
  private final EmbeddedEnsemble ensemble;
  private final Quorate ann;

  QueueCommandTest(EmbeddedEnsemble ensemble) {
    this.ensemble = ensemble;
    this.ann = Quorate.on(ensemble.client("ann"));
  }

  @Test
  void deadLetters_areShownSafely_andCanBeRetriedAndDeleted() throws InterruptedException {
    WorkQueue<byte[]> queue = ann.queue("/dead", Codec.BYTES).maxAttempts(1);
    byte[] binary = new byte[5000];
    binary[0] = -1;
    String text = "\033[2J\nforged" + "é".repeat(1000);
    queue.withId("text").withKey("k\t1").put(text.getBytes(UTF_8));
    queue.withId("binary").put(binary);
    queue.put(new byte[0]);
    for (int i = 0; i < 3; i++) {
      take(queue).retry("no\r\nanswer");
    }
    succeed("queue", "put", "/dead", "second", "--key", "k\t1");
    succeed("queue", "pause", "/dead");

    assertThat(succeed("queue", "ls", "/dead"))
        .containsPattern("/dead +paused +0 +1 +0 +0 +3 +- +0/s +1\n")
        .contains("dead letters block 1 key until");
    assertThat(succeed("queue", "dead", "/dead"))
        .hasLineCount(5)
        .doesNotContain("\033", "\r", "\t")
        .containsPattern("text +k.u00091 +1 .*u001b\\[2J.u000aforgedé+\\.\\.\\. +no\n")
        .contains("base64:/wAA");
    assertThat(succeed("queue", "dead", "/dead", "--limit=1")).contains("These are 1 of 3.");
    assertThat(succeed("queue", "dead", "--json", "/dead"))
        .hasLineCount(1)
        .contains("\"bytes\":2011,\"isCut\":true,\"text\":\"\\u001B", "\"total\":3");
    assertThat(succeed("queue", "dead", "/dead", "text"))
        .containsPattern("cause +no.u000d.u000aanswer")
        .endsWith("é".repeat(1000) + "\n");
    assertThat(run("queue", "dead", "/dead", "binary", "--raw").outBytes()).isEqualTo(binary);
    for (String verb : List.of("dead", "retry", "delete")) {
      assertThat(fail("queue", verb, "/dead", "other")).contains("no dead letter with the id");
    }
    assertThat(run("queue", "delete", "/dead").exitCode()).isEqualTo(ExitCodes.USAGE);

    succeed("queue", "delete", "/dead", "text");
    succeed("queue", "retry", "/dead", "binary");
    assertThat(succeed("queue", "retry", "/dead", "--all")).isEqualTo("retried 1\n");
    assertThat(succeed("queue", "show", "/dead"))
        .containsPattern("/dead +paused +3 +0 +0 +0 +0 ")
        .containsPattern("ann +0x")
        .containsPattern("OLDEST.*\n.* second ");
    succeed("queue", "resume", "/dead");
    take(queue).retry("again");
    assertThat(succeed("queue", "delete", "/dead", "--all")).isEqualTo("deleted 1\n");
  }

  @Test
  void list_measuresTheRate() throws InterruptedException {
    WorkQueue<String> queue = ann.queue("/busy", Codec.TEXT);
    queue.put("first");
    try (QueueConsumer consumer =
        queue.consumer(ForkJoinPool.commonPool(), item -> queue.put("next")).start()) {
      ensemble.await(
          "a rate", () -> succeed("queue", "list", "/busy").matches("(?s).* [1-9]\\d*/s +1\n"));
    }
  }

  @Test
  void purge_needsItsConfirmation_andOtherPathsAreRefused() {
    assertThat(fail("queue", "add", "/app/q", "a")).contains("/app/q, which does not exist");
    assertThat(succeed("queue", "add", "/app/q", "a", "--create", "--id=one")).isEqualTo("one\n");
    succeed("queue", "add", "/app/q", "b", "--delay=1h", "--priority=9");
    assertThat(fail("queue", "add", "/app/q", "c", "--capacity=2")).contains("is full");
    for (String verb : List.of("show", "dead", "pause", "resume", "purge")) {
      assertThat(fail("queue", verb, "/app"))
          .contains("there is no queue at /app. Queues below it: /app/q");
    }

    assertThat(fail("queue", "purge", "/app/q")).contains("nothing was deleted", "(2)");
    assertThat(succeed("queue", "show", "--json", "/app/q"))
        .contains("\"ready\":1,\"behindKey\":0,\"delayed\":1", "\"consumers\":[]");
    assertThat(succeed("queue", "purge", "/app/q", "--all")).isEqualTo("deleted 2\n");

    succeed("set", "/app/q/queue-format", "2");
    assertThat(succeed("queue", "list", "/app")).contains("unreadable", "Upgrade this process");
    assertThat(fail("queue", "purge", "/app/q", "--all")).contains("Upgrade this process");
  }

  @Test
  void fullQueue_isNotSearched_andCanBeDeleted() throws InterruptedException {
    WorkQueue<String> queue = ann.queue("/full/q", Codec.TEXT);
    for (int i = 0; i < 5; i++) {
      queue.putAll(Collections.nCopies(WorkQueue.BATCH_MAX, "item"));
    }
    take(queue);
    // A search that looked into the folders of the queue would find this lock.
    try (Grant hidden = ann.lock("/full/q/ids/lock").acquire();
        Grant beside = ann.lock("/full/q/lock").acquire()) {
      assertThat(succeed("locks", "/full")).hasLineCount(2).contains("/full/q/lock ");
    }
    assertThat(succeed("who", "/full/q")).isEqualTo("Nobody holds or waits for /full/q.\n");

    succeed("delete", "-r", "/full");

    assertThat(ann.client().exists("/full")).isEmpty();
  }

  private static <T> Item<T> take(WorkQueue<T> queue) throws InterruptedException {
    return Objects.requireNonNull(queue.poll(EmbeddedEnsemble.WAIT_TIMEOUT));
  }

  private String succeed(String... args) {
    CommandRun run = run(args);
    assertThat(run.exitCode()).as(run.err()).isZero();
    return run.out();
  }

  private String fail(String... args) {
    CommandRun run = run(args);
    assertThat(run.exitCode()).as(run.err()).isEqualTo(ExitCodes.FAILED);
    return run.err();
  }

  private CommandRun run(String... args) {
    return CommandRun.of(ensemble.connectString(), args);
  }
}
