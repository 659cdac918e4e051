package io.quorate.samples.benchmark;

import io.quorate.client.ConnectionState;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateClientBuilder;
import io.quorate.client.connection.ClientPlatform;
import io.quorate.data.CreateMode;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import javax.net.ssl.SSLContext;

/** Quorate's own clients for a {@link Swarm}. They share their threads. */
final class QuorateSwarm implements SwarmMain.Clients {
  private final String servers;
  private final SwarmMain.Census census;
  private final Map<Integer, ClientPlatform> platforms = new HashMap<>();

  QuorateSwarm(String servers, SwarmMain.Census census) throws InterruptedException {
    this.servers = servers;
    this.census = census;
    try (QuorateClient first = builder().build()) {
      first.create(SwarmMain.ROOT, null);
    }
  }

  private QuorateClientBuilder builder() {
    QuorateClientBuilder builder =
        QuorateClient.builder(servers)
            .sessionTimeout(SwarmMain.SESSION_TIMEOUT)
            .requestTimeout(Duration.ofMinutes(3));
    SSLContext tls = SwarmMain.TLS;
    return tls == null ? builder : builder.tls(tls);
  }

  @Override
  public void start(int number) {
    QuorateClient client =
        builder()
            .clientName("client-" + number)
            .spi()
            .platform(
                security ->
                    platforms.computeIfAbsent(
                        number % SwarmMain.THREADS,
                        any -> QuorateContender.sharedPlatform(security)))
            .build();
    Member member = new Member(client);
    client.onStateChange(member::update);
    var unused =
        client
            .createAsync(
                SwarmMain.ROOT + "/" + number, new byte[SwarmMain.DATA_BYTES], CreateMode.EPHEMERAL)
            .thenCombine(client.watch(SwarmMain.WATCHED, event -> {}).awaitAsync(), (a, b) -> a)
            .whenComplete((created, failure) -> member.registered(failure == null));
  }

  /** Reports the changes of one client. */
  private final class Member {
    private final QuorateClient client;
    private boolean isConnected;
    private boolean isLost;

    Member(QuorateClient client) {
      this.client = client;
    }

    synchronized void registered(boolean hasSucceeded) {
      // The client may have connected before it had a listener.
      update(hasSucceeded ? client.state() : ConnectionState.LOST);
      census.registered();
    }

    synchronized void update(ConnectionState state) {
      if (isLost) {
        return;
      }
      if (isConnected != (state == ConnectionState.CONNECTED)) {
        isConnected = !isConnected;
        census.connected(isConnected);
      }
      if (state == ConnectionState.LOST) {
        isLost = true;
        census.lost();
      }
    }
  }
}
