package io.quorate.server.cli.recipe;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.recipes.config.ConfigTree;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.cli.ProgramFixture;
import io.quorate.server.transport.Await;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: concurrent and killed commands never leave a mixture, and no reader sees one. Method: real
 * processes, whose uploads a relay stops halfway. So each run has the same race.
 */
@Tag("slow")
class ConfigApplyProcessesTest extends ProgramFixture {
  private static final int FILES = 20;
  private static final int FILE_BYTES = 10_000;

  @Test
  void concurrentAndKilledCommands_storeAllOrNothing() throws Exception {
    assertThat(CommandRun.of(ensemble.connectString(), arguments("a")).exitCode()).isZero();
    Set<Map<String, String>> seen = ConcurrentHashMap.newKeySet();
    try (ConfigTree reader = quorate.configTree(path).passive().start();
        Upload first = new Upload("b");
        Upload second = new Upload("c");
        Upload killed = new Upload("d")) {
      reader.onChange(snapshot -> seen.add(snapshot.values()));
      for (Upload upload : List.of(first, second, killed)) {
        assertThat(upload.halfway.await(60, TimeUnit.SECONDS)).isTrue();
      }
      killed.close();
      assertThat(exitCode(killed.process)).isNotZero();
      assertThat(stored()).isEqualTo(content("a"));

      first.resumed.countDown();
      second.resumed.countDown();
      while (first.process.isAlive() || second.process.isAlive()) {
        seen.add(stored());
      }
      assertThat(List.of(exitCode(first.process), exitCode(second.process)))
          .containsExactlyInAnyOrder(0, 1);
      String winner = exitCode(first.process) == 0 ? "b" : "c";
      assertThat(stored()).isEqualTo(content(winner));

      try (Upload unanswered = new Upload("d")) {
        assertThat(unanswered.halfway.await(60, TimeUnit.SECONDS)).isTrue();
        unanswered.dropsAnswers = true;
        unanswered.resumed.countDown();
        Await.until("the release of the command to kill", () -> seen.contains(content("d")));
      }
      assertThat(seen).isSubsetOf(List.of(content("a"), content(winner), content("d")));
    }
    // The killed commands left no lock, and no change that looks like an emergency.
    assertThat(CommandRun.of(ensemble.connectString(), arguments("e")).out())
        .contains("Stored release 4.");
    assertThat(stored()).isEqualTo(content("e"));
  }

  /** Each version changes all shared values, creates one and deletes one. */
  private static Map<String, String> content(String version) {
    Map<String, String> files = new TreeMap<>(Map.of("only-" + version, version));
    for (int i = 0; i < FILES; i++) {
      files.put("shared-" + i, version.repeat(FILE_BYTES));
    }
    return files;
  }

  private String[] arguments(String version) throws IOException {
    Path folder = Files.createDirectories(directory.resolve(version));
    for (Map.Entry<String, String> file : content(version).entrySet()) {
      Files.writeString(folder.resolve(file.getKey()), file.getValue());
    }
    return new String[] {"config", "apply", folder.toString(), "--root", path, "--timeout", "60s"};
  }

  private Map<String, String> stored() throws InterruptedException {
    Map<String, String> texts = new TreeMap<>();
    quorate
        .releases(path)
        .values()
        .forEach((key, value) -> texts.put(key, new String(value.data(), UTF_8)));
    return texts;
  }

  /** A process behind its relay. Closing kills it. */
  private final class Upload implements AutoCloseable {
    final CountDownLatch halfway = new CountDownLatch(1);
    final CountDownLatch resumed = new CountDownLatch(1);
    final Process process;
    volatile boolean dropsAnswers;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final ServerSocket listener;

    Upload(String version) throws IOException {
      listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
      ProcessBuilder builder = CommandRun.process(arguments(version));
      builder.environment().put("QUORATE_CONNECT", "127.0.0.1:" + listener.getLocalPort());
      process =
          builder
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
      threads.execute(this::accept);
    }

    private void accept() {
      URI address = URI.create("tcp://" + ensemble.connectString());
      try {
        while (true) {
          Socket client = listener.accept();
          Socket server = new Socket(address.getHost(), address.getPort());
          threads.execute(() -> relay(client, server, true));
          threads.execute(() -> relay(server, client, false));
        }
      } catch (IOException closed) {
        // The process was killed.
      }
    }

    private void relay(Socket from, Socket to, boolean isRequest) {
      try (from;
          to) {
        byte[] buffer = new byte[8192];
        long total = 0;
        InputStream in = from.getInputStream();
        for (int count = in.read(buffer); count > 0; count = in.read(buffer)) {
          total += count;
          if (isRequest && total > FILES * FILE_BYTES / 2) {
            halfway.countDown();
            resumed.await();
          }
          if (isRequest || !dropsAnswers) {
            to.getOutputStream().write(buffer, 0, count);
          }
        }
      } catch (IOException | InterruptedException closed) {
        // The process has ended.
      }
    }

    @Override
    public void close() throws IOException {
      process.destroyForcibly().onExit().join();
      listener.close();
      threads.shutdownNow();
    }
  }
}
