package io.quorate.samples.benchmark;

import com.rabbitmq.client.Address;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;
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

  /** About as many as a consumer of Quorate takes ahead. */
  private static final int PREFETCH = 120;

  private final List<Connection> connections = new ArrayList<>();
  private final Map<Integer, Channel> producers = new ConcurrentHashMap<>();

  /** The library, which connects anew for each queue. */
  record Library(List<String> servers) implements Coordinator {
    @Override
    public QueueSide queue(String name) throws Exception {
      return new RabbitQueueSide(servers);
    }
  }

  private RabbitQueueSide(List<String> servers) throws Exception {
    for (int i = 0; i < 2 * CLIENTS; i++) {
      connections.add(
          new ConnectionFactory()
              .newConnection(Address.parseAddresses(servers.get(i % servers.size()))));
    }
    try (Channel channel = connections.get(0).createChannel()) {
      channel.queueDeclare(QUEUE, true, false, false, Map.of("x-queue-type", "quorum"));
    }
  }

  /** Starts the program through which the nodes find each other. */
  static Process startNames(Path home, int port) throws IOException, InterruptedException {
    return NAMES.start(List.of("-address", Network.NEAR, "-port", "" + port), home.resolve("log"));
  }

  /** Starts a node, and waits for it, because the next one joins it. All have the same home. */
  static Process startNode(Path home, int node, int port, int peerPort, int names)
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
    Process process = ENV.start(command, home.resolve("log"));
    NativeServer.awaitService("RabbitMQ", () -> new Socket(Network.NEAR, port).close());
    return process;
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
  public void close() throws IOException {
    connections.get(0).createChannel().queueDelete(QUEUE);
    connections.forEach(Connection::abort);
  }
}
