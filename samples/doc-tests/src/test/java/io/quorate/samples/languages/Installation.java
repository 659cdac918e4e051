package io.quorate.samples.languages;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.samples.benchmark.MethodProbes;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.process.ServerProcesses;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** Three servers with the security of docs/install.md, and the applications billing and pay. */
final class Installation implements AutoCloseable {
  final Path files;
  final ServerProcesses servers;
  final Quorate admin;

  Installation(Path directory) throws IOException, InterruptedException {
    files = directory.resolve("ensemble");
    succeed("", "init 127.0.0.1 --dir " + files);
    Path own = files.resolve("127.0.0.1");
    String settings =
        Files.readAllLines(own.resolve("quorate.conf")).stream()
            .filter(line -> line.matches("(tls|peer|auth)\\..*"))
            .map(line -> line.replaceFirst("^(tls\\S+|\\S+file) = ", "$0" + own + "/"))
            .collect(Collectors.joining("\n"));
    Path probes = directory.resolve("probes");
    MethodProbes.writeSyncs(probes);
    servers =
        new ServerProcesses(
            directory,
            Examples.JVM,
            settings,
            new ServerProcesses.Hosts() {
              @Override
              public String ofPeer(int server) {
                return ServerProcesses.LOOPBACK;
              }

              @Override
              public String classPath(int server) {
                return probes + File.pathSeparator + System.getProperty("java.class.path");
              }
            });
    for (int id : servers.members()) {
      awaitServer(id);
    }
    admin = Quorate.on(connect(servers.connectString()));
    for (String name : List.of("billing", "pay")) {
      succeed("", "certificate issue %s --dir %s".formatted(name, files));
      succeed(
          servers.connectString(),
          "tenant add %s --owner x509:CN=%1$s --timeout 60s --tls %s/admin --token-file %2$s/admin/token"
              .formatted(name, files));
    }
  }

  private static void succeed(String servers, String words) {
    CommandRun run = CommandRun.of(servers, words.split(" ", -1));
    assertThat(run.exitCode()).as(run.err()).isZero();
  }

  private QuorateClient connect(String addresses) {
    return QuorateClient.builder(addresses)
        .tls(files.resolve("admin"))
        .tokenFile(files.resolve("admin/token"))
        .sessionTimeout(Duration.ofSeconds(40))
        .requestTimeout(Duration.ofMinutes(2))
        .build();
  }

  void awaitServer(int id) throws InterruptedException {
    try (QuorateClient client = connect("127.0.0.1:" + servers.clientPort(id))) {
      client.sync();
    }
  }

  List<Long> pids() {
    return servers.members().stream().map(servers::pid).toList();
  }

  /** Stores a value without asking its readers. */
  void store(String folder, String key, String value) throws InterruptedException {
    admin.releases(folder).draft().put(key, value.getBytes(UTF_8)).publish();
  }

  @Override
  public void close() throws InterruptedException {
    try (servers) {
      admin.close();
      admin.client().close();
    }
  }
}
