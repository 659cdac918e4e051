package io.quorate.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.quorate.server.QuorateServer;
import io.quorate.server.ServerOptions;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.config.ConfigParser;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.embedded.FreePorts;
import io.quorate.server.transport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;

/** A server that is set up by the settings and the commands of {@code docs/security.md}. */
final class SecuredServer implements AutoCloseable {
  private final Path directory;
  private final List<Integer> ports = FreePorts.find(3);
  private final List<String> faults = new CopyOnWriteArrayList<>();
  private final QuorateServer server;

  SecuredServer(Path directory) throws IOException, InterruptedException {
    this.directory = directory;
    String page = Files.readString(Path.of("../../docs/security.md"));
    String section = page.split("\n## ", -1)[1];
    List<String> steps = List.of(section.split("\n### ", -1));
    assertThat(steps).as("the heading and five steps").hasSize(6);

    run(steps.get(2));
    String settings = "server.id = 1\ndata.dir = data\n" + blocks(steps.get(1));
    Path file =
        Files.writeString(
            directory.resolve("quorate.conf"),
            settings + "ensemble.servers = 1@n1:2888, 2@n2:2888, 3@n3:2888\n");
    CommandRun check = CommandRun.of("", "server", "--config", file.toString(), "--check-config");
    assertThat(check.exitCode()).as(check.err()).isZero();

    ServerConfig config =
        ConfigParser.read(file)
            .with(
                "ensemble.servers",
                "1@127.0.0.1:" + ports.get(0),
                "peer.bind",
                "127.0.0.1",
                "client.bind",
                "127.0.0.1",
                "admin.bind",
                "127.0.0.1",
                "peer.port",
                ports.get(0),
                "client.port",
                ports.get(1),
                "admin.port",
                ports.get(2),
                "sweep.containers.interval",
                "24h", // the tests look at empty containers
                "zookeeper.commands.path",
                "/commands",
                "zookeeper.words",
                "*");
    server =
        QuorateServer.start(
            config,
            ServerOptions.of(
                (where, cause) -> faults.add(where + ": " + cause),
                new PrometheusMeterRegistry(PrometheusConfig.DEFAULT)));
    Await.until("a serving server", server::serves);
    for (String step : steps.subList(3, 6)) {
      run(step);
    }
  }

  private static String blocks(String step) {
    return String.join(
        "",
        Pattern.compile("```\\w*\n(.*?)```", Pattern.DOTALL)
            .matcher(step)
            .results()
            .map(block -> block.group(1))
            .toList());
  }

  private void run(String step) throws IOException, InterruptedException {
    String quorate =
        "quorate() { '" + String.join("' '", CommandRun.process().command()) + "' \"$@\"; }\n";
    Path output = directory.resolve("output");
    ProcessBuilder bash =
        new ProcessBuilder("bash", "-e", "-c", quorate + blocks(step))
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    bash.environment().put("QUORATE_CONNECT", connectString());
    int exitCode = bash.start().waitFor();
    assertThat(exitCode).as(Files.readString(output)).isZero();
  }

  String connectString() {
    return "127.0.0.1:" + clientPort();
  }

  int clientPort() {
    return ports.get(1);
  }

  int adminPort() {
    return ports.get(2);
  }

  @Override
  public void close() {
    server.close();
    assertThat(faults).isEmpty();
  }
}
