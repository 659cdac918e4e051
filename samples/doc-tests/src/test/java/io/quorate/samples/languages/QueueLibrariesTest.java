package io.quorate.samples.languages;

import static io.quorate.samples.languages.Examples.awaitSuccess;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.recipes.queue.Item;
import io.quorate.recipes.queue.QueueSizes;
import io.quorate.recipes.queue.WorkQueue;
import io.quorate.samples.clients.Program;
import io.quorate.server.process.ServerProcesses;
import io.quorate.server.process.Signal;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Python and Node share queues with Java. {@link FencesTest} has the SQL of their items. */
@Tag("programs")
class QueueLibrariesTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final List<Language> LANGUAGES = List.of(Language.PYTHON, Language.NODE);
  private static final String MAILS = "/queues/mail";

  private static ServerProcesses servers;
  private static Quorate java;

  private Examples examples;

  public record Mail(String to) {}

  @BeforeAll
  static void startServers(@TempDir Path data) throws IOException {
    servers = new ServerProcesses(data, Examples.JVM, Examples.SETTINGS);
    servers.awaitAllServing();
    java = Quorate.connect(servers.connectString());
  }

  @AfterAll
  static void stopServers() throws InterruptedException {
    java.close();
    servers.close();
  }

  @BeforeEach
  void prepare(@TempDir Path directory) throws IOException {
    examples = new Examples(directory, servers.connectString());
  }

  @AfterEach
  void stopExamples() {
    examples.close();
  }

  @Test
  void libraries_passTheirChecks() throws Exception {
    List<Program> checks = new ArrayList<>();
    for (Language language : LANGUAGES) {
      checks.add(examples.start(language, Drivers.SOURCES.resolve("queues" + language.suffix)));
    }
    for (Program each : checks) {
      assertThat(awaitSuccess(each)).endsWith("passed");
    }
  }

  @Test
  void examples_exchangeItemsWithJava_andFinishTheirWorkOnSigterm() throws Exception {
    WorkQueue<Mail> mails = java.queue(MAILS, Mail.class);
    for (Language language : LANGUAGES) {
      List<String> output = awaitSuccess(examples.start(language, "produce", "ann"));
      try (Item<Mail> item = Objects.requireNonNull(mails.poll(TIMEOUT))) {
        assertThat(item.value()).isEqualTo(new Mail("ann"));
        assertThat(output).containsExactly("put " + item.id());
        item.ack();
      }

      mails.put(new Mail("bob"));
      Program consumer = examples.start(language, "consume", "1");
      consumer.awaitLine("sending to bob, attempt 1");
      Signal.TERM.send(consumer.pid());
      awaitSuccess(consumer);
      assertThat(mails.sizes()).isEqualTo(new QueueSizes(0, 0, 0, 0));
    }
  }

  /** The consumers begin at server 3, because the other one that they know is down. */
  @Test
  void consumers_continueAtAnotherServer_andTheItemsOfKilledOnesReturn() throws Exception {
    for (Language language : LANGUAGES) {
      java.queue("/" + language, Mail.class).put(new Mail("ann"));
    }
    servers.kill(2);
    examples.set(
        "QUORATE_CONNECT",
        "127.0.0.1:%d,127.0.0.1:%d".formatted(servers.clientPort(2), servers.clientPort(3)));
    List<Program> consumers = new ArrayList<>();
    for (Language language : LANGUAGES) {
      consumers.add(examples.startCopy(language, "consume", MAILS, "/" + language, "600"));
    }
    for (Program each : consumers) {
      each.awaitLine("attempt 1");
    }

    servers.start(2);
    servers.awaitAllServing();
    servers.kill(3);
    for (Program each : consumers) {
      each.awaitLine("is lost");
      each.awaitLine("sending to ann");
      each.close();
    }

    for (Language language : LANGUAGES) {
      WorkQueue<Mail> mails = java.queue("/" + language, Mail.class);
      try (Item<Mail> item = Objects.requireNonNull(mails.poll(TIMEOUT))) {
        assertThat(item.attempt()).isGreaterThanOrEqualTo(3);
      }
    }
  }
}
