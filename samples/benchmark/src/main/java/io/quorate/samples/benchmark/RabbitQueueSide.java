package io.quorate.samples.benchmark;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;
import io.quorate.server.embedded.FreePorts;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** A quorum queue on three nodes of RabbitMQ, with confirmed puts and manual acknowledgements. */
final class RabbitQueueSide implements QueueSide {
  private static final NativeServer NAMES = new NativeServer("epmd", "rabbitmq-server");
  private static final NativeServer ENV = new NativeServer("env", "coreutils");
  private static final String QUEUE = "work";
  private static final int NODES = 3;

  /** About as many as a consumer of Quorate takes ahead. */
  private static final int PREFETCH = 120;

  private final List<Process> processes = new ArrayList<>();
  private final List<Connection> connections = new ArrayList<>();
  private final Map<Integer, Channel> producers = new ConcurrentHashMap<>();

  RabbitQueueSide(Path directory) throws Exception {
    Path home = Files.createDirectories(directory).toAbsolutePath();
    List<Integer> ports = FreePorts.find(2 * NODES + 1);
    int names = ports.get(2 * NODES);
    processes.add(
        NAMES.start(List.of("-address", Network.NEAR, "-port", "" + names), home.resolve("log")));
    for (int node = 0; node < NODES; node++) {
      startNode(home, node, ports.get(node), ports.get(NODES + node), names);
    }
    for (int i = 0; i < 2 * CLIENTS; i++) {
      ConnectionFactory factory = new ConnectionFactory();
      factory.setHost(Network.NEAR);
      factory.setPort(ports.get(i % NODES));
      connections.add(factory.newConnection());
    }
    try (Channel channel = connections.get(0).createChannel()) {
      channel.queueDeclare(QUEUE, true, false, false, Map.of("x-queue-type", "quorum"));
    }
  }

  private void startNode(Path home, int node, int port, int peerPort, int names)
      throws IOException, InterruptedException {
    Path config = home.resolve("node" + node + ".conf");
    Files.writeString(
        config,
        """
        listeners.tcp.1 = 127.0.0.1:%d
        distribution.listener.interface = 127.0.0.1
        cluster_formation.peer_discovery_backend = classic_config
        cluster_formation.classic_config.nodes.1 = node0@localhost
        """
            .formatted(port));
    List<String> command =
        List.of(
            "HOME=" + home,
            "ERL_EPMD_PORT=" + names,
            "RABBITMQ_NODENAME=node" + node + "@localhost",
            "RABBITMQ_DIST_PORT=" + peerPort,
            "RABBITMQ_CONFIG_FILE=" + config,
            "RABBITMQ_MNESIA_BASE=" + home.resolve("data"),
            "RABBITMQ_LOG_BASE=" + home.resolve("logs"),
            "RABBITMQ_ENABLED_PLUGINS_FILE=" + home.resolve("plugins"),
            "RABBITMQ_ALLOW_INPUT=1", // so that the script does not fork
            "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS=-noinput -start_epmd false",
            "/usr/lib/rabbitmq/bin/rabbitmq-server");
    processes.add(ENV.start(command, home.resolve("log")));
    NativeServer.awaitService("RabbitMQ", () -> new Socket(Network.NEAR, port).close());
  }

  @Override
  public String title() {
    return "RabbitMQ";
  }

  @Override
  public void put(int producer, List<byte[]> items) throws Exception {
    Channel channel = producers.get(producer);
    if (channel == null) {
      channel = connections.get(producer % CLIENTS).createChannel();
      channel.confirmSelect();
      producers.put(producer, channel);
    }
    for (byte[] item : items) {
      channel.basicPublish("", QUEUE, MessageProperties.MINIMAL_PERSISTENT_BASIC, item);
    }
    channel.waitForConfirmsOrDie();
  }

  @Override
  public AutoCloseable consume(Consumer<byte[]> handler) throws IOException {
    List<Channel> channels = new ArrayList<>();
    for (Connection connection : connections.subList(CLIENTS, connections.size())) {
      Channel channel = connection.createChannel();
      channel.basicQos(PREFETCH);
      channel.basicConsume(
          QUEUE,
          false,
          (tag, message) -> {
            channel.basicAck(message.getEnvelope().getDeliveryTag(), false);
            handler.accept(message.getBody());
          },
          tag -> {});
      channels.add(channel);
    }
    return () -> {
      for (Channel channel : channels) {
        // The acknowledgements precede this request.
        channel.queueDeclarePassive(QUEUE);
        channel.close();
      }
    };
  }

  @Override
  public void close() throws IOException, InterruptedException {
    connections.forEach(Connection::abort);
    for (Process process : processes) {
      Ensemble.end(process);
    }
  }
}
