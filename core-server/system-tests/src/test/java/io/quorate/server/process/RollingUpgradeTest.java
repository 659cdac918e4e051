package io.quorate.server.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.ServerRefusedException;
import io.quorate.recipes.Grant;
import io.quorate.recipes.queue.Item;
import io.quorate.recipes.queue.WorkQueue;
import io.quorate.samples.clients.Program;
import io.quorate.server.cli.CommandRun;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades real servers of format 1 under load, rolls them back, and upgrades them again. */
@Tag("programs")
class RollingUpgradeTest {
  private static final String SOURCE =
      "src/test/java/io/quorate/server/process/SharingApplication.java";

  private static final Duration WAIT = Duration.ofMinutes(1);
  private static final String QUEUE = "/queues/mail";

  @TempDir private Path directory;

  static String olderBuild() {
    String checkout = System.getProperty("quorate.olderBuild");
    assertThat(checkout).as("-Dquorate.olderBuild=$(samples/bin/dev older-build)").isNotNull();
    return Path.of(checkout, "core-server/distribution/target/quorate/lib") + "/*";
  }

  @Test
  @Timeout(600)
  void upgradeRollbackAndUpgrade_loseNoWriteSessionOrLock() throws Exception {
    String older = olderBuild();
    try (RollingRestart ensemble = new RollingRestart(directory, older)) {
      ServerProcesses servers = ensemble.servers;
      ensemble.startLoad();
      servers.command("create", "/lock", "0");
      servers.command("create", "/term", "0");
      servers.command("config", "set", "/config/shared/value", "first");
      try (Application old = new Application(servers, "old", older, SOURCE);
          Application now =
              new Application(
                  servers, "new", RollingRestart.THIS_BUILD, SharingApplication.class.getName());
          QuorateClient client =
              QuorateClient.builder(servers.connectString()).requestTimeout(WAIT).build();
          Quorate queueUser = Quorate.on(client)) {
        old.await("ready");
        now.await("ready");
        Grant kept = queueUser.lock("/locks/queue-user").acquire(WAIT);
        assertQueueIsRefused(queueUser);

        int leader = ensemble.changeFollowers(RollingRestart.THIS_BUILD);
        share(old, now, "under-an-old-leader");
        assertQueueIsRefusedByEachServer(queueUser, servers);
        ensemble.change(leader, RollingRestart.THIS_BUILD);

        leader = ensemble.changeFollowers(older);
        share(old, now, "under-a-new-leader");
        assertQueueIsRefusedByEachServer(queueUser, servers);
        ensemble.change(leader, older);

        ensemble.roll(Signal.TERM);
        assertQueueIsRefused(queueUser);
        servers.command("upgrade", "finalize");
        assertQueueWorks(queueUser);
        assertThat(kept.isHeld()).as("the lock of the refused client").isTrue();
        share(old, now, "after-finalizing");

        old.stop();
        now.stop();
        assertTookTurns(servers, "lock", old, now);
        assertTookTurns(servers, "term", old, now);
        assertRanEachPeriodOnce(old, now);
      }
      assertThat(ensemble.finishLoad()).matches(RollingRestart.Result::isClean);
    }
  }

  /** Covers servers of both builds, whichever the first client has chosen. */
  private static void assertQueueIsRefusedByEachServer(Quorate first, ServerProcesses servers) {
    assertQueueIsRefused(first);
    for (String server : servers.connectString().split(",", -1)) {
      try (Quorate quorate = Quorate.connect(server)) {
        assertQueueIsRefused(quorate);
      }
    }
  }

  /** Old servers end a session at its second unknown operation, so there are several. */
  private static void assertQueueIsRefused(Quorate quorate) {
    WorkQueue<String> queue = quorate.queue(QUEUE, String.class);
    ThrowingCallable check = () -> quorate.client().multi(Op.checkSize("/", 1, 1));
    for (ThrowingCallable call :
        List.<ThrowingCallable>of(() -> queue.put("early"), () -> queue.poll(WAIT), check, check)) {
      assertThatThrownBy(call)
          .isInstanceOf(ServerRefusedException.class)
          .hasMessageContaining("quorate upgrade finalize");
    }
  }

  private static void assertQueueWorks(Quorate quorate) throws InterruptedException {
    WorkQueue<String> queue = quorate.queue(QUEUE, String.class);
    queue.put("finalized");
    try (Item<String> item = queue.poll(WAIT)) {
      assertThat(item.value()).isEqualTo("finalized");
      item.ack();
    }
  }

  /** Each build releases a value in stages to both, and calls both instances. */
  private static void share(Application old, Application now, String phase) throws Exception {
    for (Application writer : List.of(old, now)) {
      String value = phase + "-by-" + writer.name;
      assertThat(writer.ask(value, "released")).isEqualTo("released: yes");
      old.await("value " + value);
      now.await("value " + value);
      assertThat(writer.ask("call", "called")).isEqualTo("called [new, old]");
    }
  }

  /** Each count is one more than the last, and has a higher token. */
  private static void assertTookTurns(
      ServerProcesses servers, String kind, Application old, Application now) {
    List<long[]> turns = merged(kind, old, now);
    long stored =
        Long.parseLong(CommandRun.of(servers.connectString(), "get", "/" + kind).out().strip());
    assertThat(turns.stream().map(turn -> turn[0]))
        .containsExactlyElementsOf(LongStream.rangeClosed(1, stored).boxed().toList());
    assertThat(turns.stream().map(turn -> turn[1])).isSorted().doesNotHaveDuplicates();
  }

  private static void assertRanEachPeriodOnce(Application old, Application now) {
    List<Long> seconds = merged("period", old, now).stream().map(run -> run[0]).toList();
    long first = seconds.get(0);
    assertThat(seconds)
        .containsExactlyElementsOf(
            LongStream.range(first, first + seconds.size()).boxed().toList());
  }

  /** Returns the numbers in the lines of a kind, which both builds must have printed. */
  private static List<long[]> merged(String kind, Application old, Application now) {
    return Stream.of(old, now)
        .flatMap(application -> application.numbersOf(kind).stream())
        .sorted(Comparator.comparingLong(numbers -> numbers[0]))
        .toList();
  }

  /** A {@link SharingApplication} with all lines that it has printed so far. */
  private static final class Application implements AutoCloseable {
    private final String name;
    private final Program program;
    private final List<String> lines = new ArrayList<>();

    Application(ServerProcesses servers, String name, String classPath, String main) {
      this.name = name;
      program =
          new Program(
              List.of(
                  ServerProcesses.javaTool("java"),
                  "-Xmx256m",
                  "-XX:TieredStopAtLevel=1",
                  "-XX:+UseSerialGC",
                  "-Dlogback.configurationFile=../distribution/src/main/conf/logback.xml",
                  "-cp",
                  classPath,
                  main,
                  servers.connectString(),
                  name));
    }

    void await(String line) throws InterruptedException {
      while (!lines.contains(line)) {
        lines.addAll(program.awaitLine(line));
      }
    }

    String ask(String command, String answer) throws IOException, InterruptedException {
      program.tell(command);
      lines.addAll(program.awaitLine(answer));
      return lines.get(lines.size() - 1);
    }

    void stop() throws IOException, InterruptedException {
      assertThat(ask("stop", "stopped, and")).endsWith("true");
      assertThat(lines).noneMatch(line -> line.matches("(lost|problem) .*"));
    }

    List<long[]> numbersOf(String kind) {
      List<long[]> numbers =
          lines.stream()
              .filter(line -> line.matches(kind + "( \\d+)+"))
              .map(
                  line ->
                      Stream.of(line.split(" ", -1)).skip(1).mapToLong(Long::parseLong).toArray())
              .toList();
      assertThat(numbers).as("each %s of the %s build", kind, name).isNotEmpty();
      return numbers;
    }

    @Override
    public void close() {
      program.close();
    }
  }
}
