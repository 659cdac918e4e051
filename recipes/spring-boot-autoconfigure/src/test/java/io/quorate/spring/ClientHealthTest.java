package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

final class ClientHealthTest {
  @Test
  void clientThatNeverReachedAServer_isUnknownAndSaysWhy() throws IOException {
    int port;
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = socket.getLocalPort();
    }
    try (QuorateClient client = QuorateClient.builder("127.0.0.1:" + port).build()) {
      while (!client.describeConnection().contains("refused")) {
        LockSupport.parkNanos(1_000_000);
      }
      ClientHealth health = ClientHealth.of(client, List.of());
      assertThat(health.status()).isEqualTo("UNKNOWN");
      assertThat(health.details().get("connection").toString())
          .contains("127.0.0.1:" + port, "refused");
    }
  }
}
