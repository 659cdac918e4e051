package io.quorate.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;

/** Addresses do not wait for each other. */
class AddressQueuesTest {
  private AddressQueues queues = new AddressQueues("test", 1, AddressQueues.Order.OLDEST_FIRST);
  private final BlockingQueue<String> ran = new LinkedBlockingQueue<>();

  static EmbeddedChannel from(String address) {
    return new EmbeddedChannel() {
      @Override
      protected SocketAddress remoteAddress0() {
        return new InetSocketAddress(address, 1);
      }
    };
  }

  private void add(Channel channel, String name, Duration pause) {
    queues.add(
        channel,
        () -> {
          ran.add(name);
          return pause;
        });
  }

  @Test
  void pause_delaysOnlyItsOwnAddress() throws InterruptedException {
    add(from("10.0.0.1"), "failure", Duration.ofHours(1));
    assertThat(ran.take()).isEqualTo("failure");

    add(from("10.0.0.1"), "next guess", Duration.ZERO);
    add(from("10.0.0.2"), "other", Duration.ZERO);
    add(from("10.0.0.2"), "other again", Duration.ZERO);

    assertThat(List.of(ran.take(), ran.take())).containsExactly("other", "other again");
    assertThat(ran).isEmpty();
  }

  @Test
  void addressesTakeTurns_andClosedConnectionsAreSkipped() throws InterruptedException {
    CompletableFuture<Duration> blocked = new CompletableFuture<>();
    queues.add(from("10.0.0.9"), blocked::join);
    EmbeddedChannel closed = from("10.0.0.1");
    add(closed, "closed", Duration.ZERO);
    add(from("10.0.0.1"), "a1", Duration.ZERO);
    add(from("10.0.0.1"), "a2", Duration.ZERO);
    add(from("10.0.0.2"), "b", Duration.ZERO);
    closed.finish();

    blocked.complete(Duration.ZERO);

    assertThat(List.of(ran.take(), ran.take(), ran.take())).containsExactly("a1", "b", "a2");
  }

  @Test
  void newestFirst_servesTheClientsThatStillHaveTime() throws InterruptedException {
    queues = new AddressQueues("test", 1, AddressQueues.Order.NEWEST_FIRST);
    CompletableFuture<Duration> blocked = new CompletableFuture<>();
    queues.add(from("10.0.0.9"), blocked::join);
    add(from("10.0.0.1"), "old", Duration.ZERO);
    add(from("10.0.0.1"), "new", Duration.ZERO);

    blocked.complete(Duration.ZERO);

    assertThat(List.of(ran.take(), ran.take())).containsExactly("new", "old");
  }
}
