package io.quorate.samples.clients;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.server.config.HostPort;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.FreePorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A broker of Kafka at three servers of Quorate, and Kafka's own tools at the broker: {@code
 * samples/kafka}. Exit code 0 if each message came back.
 */
public final class KafkaMain {
  private static final int MESSAGES = 1000;

  private final String classPath;
  private final Path directory;
  private final EmbeddedEnsemble ensemble;
  private final String bootstrap;
  private final long startNanos = System.nanoTime();

  private KafkaMain(String classPath, Path directory, EmbeddedEnsemble ensemble, int port) {
    this.classPath = classPath;
    this.directory = directory;
    this.ensemble = ensemble;
    this.bootstrap = "127.0.0.1:" + port;
  }

  /** Arguments: a file with Kafka's class path, and a directory for its data and logs. */
  public static void main(String[] args) throws IOException, InterruptedException {
    Files.createDirectories(Path.of(args[1]));
    Path directory = Files.createTempDirectory(Path.of(args[1]), "run-").toAbsolutePath();
    try (EmbeddedEnsemble ensemble = SecureEnsemble.start(directory)) {
      new KafkaMain(
              Files.readString(Path.of(args[0])).strip(),
              directory,
              ensemble,
              FreePorts.find(1).get(0))
          .run();
    }
  }

  private void say(String format, Object... arguments) {
    System.out.printf(
        Locale.ROOT,
        "%5.1fs %s%n",
        (System.nanoTime() - startNanos) / 1e9,
        String.format(Locale.ROOT, format, arguments));
  }

  private void run() throws IOException, InterruptedException {
    say("three servers of Quorate at %s; logs in %s", ensemble.connectString(), directory);
    Files.writeString(
        directory.resolve("server.properties"),
        """
        broker.id=0
        listeners=PLAINTEXT://%s
        log.dirs=%s
        zookeeper.connect=%s/kafka
        zookeeper.session.timeout.ms=6000
        zookeeper.clientCnxnSocket=org.apache.zookeeper.ClientCnxnSocketNetty
        zookeeper.ssl.client.enable=true
        zookeeper.ssl.keystore.location=%4$s/tls-combined.pem
        zookeeper.ssl.truststore.location=%4$s/ca.crt
        zookeeper.ssl.truststore.type=PEM
        zookeeper.set.acl=true
        offsets.topic.replication.factor=1
        offsets.topic.num.partitions=1
        group.initial.rebalance.delay.ms=0
        """
            .formatted(
                bootstrap,
                directory.resolve("data"),
                ensemble.connectString(),
                ensemble.certificate("CN=kafka")));
    Files.writeString(
        directory.resolve("kafka.jaas"),
        "Client { org.apache.zookeeper.server.auth.DigestLoginModule required username=\"%s\" password=\"%s\"; };"
            .formatted(SecureEnsemble.USER, SecureEnsemble.PASSWORD));
    Process broker = startBroker();
    try {
      useTopic("before");

      int killed = ensemble.killLeader();
      say("killed server %d, the leader", killed);
      useTopic("after");
      requireAlive(broker);
      ensemble.restart(killed);

      broker.destroyForcibly().waitFor();
      awaitNoSession(); // a broker does not start while its old ephemeral znode exists
      say("killed the broker, and started it again");
      broker = startBroker();
      List<String> topics = tool("org.apache.kafka.tools.TopicCommand", List.of(), "--list");
      require("topics after the restart", topics.containsAll(List.of("before", "after")), topics);
      consume("before");
      requireAlive(broker);
      say("PASS");
    } finally {
      broker.destroyForcibly().waitFor();
    }
  }

  private void awaitNoSession() {
    HostPort leader = HostPort.parse(ensemble.connectString(ensemble.leader()));
    InetSocketAddress address = new InetSocketAddress(leader.host(), leader.port());
    ensemble.await(
        "the end of the broker's session",
        () -> ensemble.clientBuilder("status").statusAsync(address).join().sessions() == 0);
  }

  private Process startBroker() throws IOException {
    return start("broker", "kafka.Kafka", directory.resolve("server.properties").toString());
  }

  private void requireAlive(Process broker) {
    require("broker", broker.isAlive(), "ended, see " + directory.resolve("broker.log"));
  }

  private static void require(String what, boolean good, Object found) {
    if (!good) {
      throw new IllegalStateException(what + ": found " + found);
    }
  }

  private void useTopic(String topic) throws IOException, InterruptedException {
    tool(
        "org.apache.kafka.tools.TopicCommand",
        List.of(),
        "--create",
        "--topic",
        topic,
        "--partitions",
        "3");
    say("topic %s", topic);
    tool("kafka.tools.ConsoleProducer", messages(topic), "--topic", topic);
    consume(topic);
  }

  private static List<String> messages(String topic) {
    return IntStream.range(0, MESSAGES)
        .mapToObj(i -> topic + "-" + i)
        .sorted()
        .collect(Collectors.toList());
  }

  private void consume(String topic) throws IOException, InterruptedException {
    List<String> consumed =
        tool(
                "org.apache.kafka.tools.consumer.ConsoleConsumer",
                List.of(),
                "--topic",
                topic,
                "--group",
                "readers-" + System.nanoTime(),
                "--from-beginning",
                "--max-messages",
                Integer.toString(MESSAGES),
                "--timeout-ms",
                "60000")
            .stream()
            .sorted()
            .toList();
    require("messages of " + topic, consumed.equals(messages(topic)), consumed.size());
    say("%d messages written to %s came back", consumed.size(), topic);
  }

  /** Runs one of Kafka's own tools to its end, and returns what it printed. */
  private List<String> tool(String mainClass, List<String> input, String... arguments)
      throws IOException, InterruptedException {
    List<String> all = new ArrayList<>(List.of("--bootstrap-server", bootstrap));
    all.addAll(List.of(arguments));
    String name = mainClass.substring(mainClass.lastIndexOf('.') + 1);
    Process process = start(name, mainClass, all.toArray(String[]::new));
    try (var to = process.outputWriter(UTF_8)) {
      for (String line : input) {
        to.write(line + "\n");
      }
    }
    List<String> output = process.inputReader(UTF_8).lines().toList();
    int exit = process.waitFor();
    require(name, exit == 0, "exit code " + exit + ", " + output);
    return output;
  }

  /** Its errors, and what it logs, go to a file of that name. */
  private Process start(String name, String mainClass, String... arguments) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                ProcessHandle.current().info().command().orElse("java"),
                "-Xmx512m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Djava.security.auth.login.config=" + directory.resolve("kafka.jaas"),
                "-Dlog4j.configuration="
                    + Path.of("samples/src/test/kafka/log4j.properties").toUri(),
                "-cp",
                classPath,
                mainClass));
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command)
        .redirectError(ProcessBuilder.Redirect.appendTo(directory.resolve(name + ".log").toFile()))
        .start();
  }
}
