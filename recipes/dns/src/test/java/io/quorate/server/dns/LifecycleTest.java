package io.quorate.server.dns;

import static io.netty.handler.codec.dns.DnsRecordType.A;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.discovery.Instance;
import io.quorate.server.QuorateServer;
import io.quorate.server.dns.Servers.Member;
import io.quorate.server.embedded.FreePorts;
import io.quorate.server.statemachine.StateDefect;
import io.quorate.server.transport.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.HttpURLConnection;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.URI;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Goal: DNS answers only what its server can know, through starts, partitions and rebuilds. */
@Tag("slow")
class LifecycleTest {
  @TempDir private Path directory = Path.of("");

  private static void register(QuorateClient client, String host) {
    Quorate.on(client).register("pay", Instance.at(host, 80)).start().awaitAsync().join();
  }

  private static void await(Member member, String... addresses) {
    Await.until(
        () -> member.resolver().ask("pay.test", A).toString(),
        () -> member.resolver().ask("pay.test", A).data().equals(List.of(addresses)));
  }

  private static void isolate(Member one, List<Member> others, boolean cut) {
    for (Member other : others) {
      one.server().peers().mute(other.server().id(), cut);
      other.server().peers().mute(one.server().id(), cut);
    }
  }

  /** Consul 4554: a starting server showed no instances. Consul 1888: a partition was invisible. */
  @Test
  void serverThatIsStartingOrCutOff_answersServfail() {
    try (Servers servers =
        new Servers(directory, 3, "dns.services", "pay", "dns.stale.max", "1s")) {
      Member first = servers.start(1);
      Resolver.Response early = first.resolver().ask("pay.test", A);
      assertThat(early.code()).isEqualTo("SERVFAIL");
      assertThat(early.isAuthoritative()).isFalse();
      assertThat(first.gauge("age.seconds")).isInfinite();

      List<Member> others = List.of(servers.start(2), servers.start(3));
      QuorateClient client = servers.connect(others.get(0));
      register(client, "10.0.0.1");
      await(first, "10.0.0.1");

      isolate(first, others, true);
      register(client, "10.0.0.2");
      await(others.get(1), "10.0.0.1", "10.0.0.2");
      Await.until("SERVFAIL", () -> first.resolver().ask("pay.test", A).code().equals("SERVFAIL"));

      isolate(first, others, false);
      await(first, "10.0.0.1", "10.0.0.2");
    }
  }

  @Test
  void readyServer_answersAtEachFrontend() throws Exception {
    try (Servers servers = new Servers(directory, 1, "dns.services", "pay", "admin.port", 0)) {
      Member member = servers.start(1);
      QuorateServer server = member.server();
      Await.until("readiness", () -> statusOf(server.adminAddress(), "/ready") == 200);

      assertThat(member.resolver().ask("pay.test", A).code()).isNotEqualTo("SERVFAIL");
      assertThat(statusOf(server.clientAddress(), "/v1/services")).isEqualTo(200);
    }
  }

  private static int statusOf(InetSocketAddress port, String path) {
    try {
      URI uri = URI.create("http://127.0.0.1:" + port.getPort() + path);
      return ((HttpURLConnection) uri.toURL().openConnection()).getResponseCode();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Consul 1273, 1554 and 1945: each election made queries fail. */
  @Test
  void serverWithoutALeader_answersForAWhile() {
    try (Servers servers =
        new Servers(directory, 2, "dns.services", "pay", "dns.stale.max", "1h")) {
      Member first = servers.start(1);
      Member second = servers.start(2);
      register(servers.connect(first), "10.0.0.1");
      await(first, "10.0.0.1");

      isolate(first, List.of(second), true);
      Await.until("an old zone", () -> !first.server().serves() && first.gauge("age.seconds") > 1);
      assertThat(first.resolver().ask("pay.test", A).data()).containsExactly("10.0.0.1");
      isolate(first, List.of(second), false);
      Await.until("a leader", first.server()::serves);
    }
  }

  @Test
  void serverThatRebuildsItsState_answersAndCountsAgain() throws InterruptedException {
    try (Servers servers = new Servers(directory, 3, "dns.services", "pay")) {
      List<Member> all = List.of(servers.start(1), servers.start(2), servers.start(3));
      Await.until("service", () -> all.stream().allMatch(each -> each.server().serves()));
      Member victim = all.get(all.get(0).server().status().leads() ? 1 : 0);
      QuorateClient client = servers.connect(all.get(2));
      register(client, "10.0.0.1");
      await(victim, "10.0.0.1");

      long started = victim.server().status().more().startedNanos();
      byte[] wrong = "{\"address\":\"10.6.6.6\",\"port\":80}".getBytes(UTF_8);
      victim.server().post(node -> StateDefect.setData(node, "/services/pay/10.0.0.1:80", wrong));
      client.create("/compared", null);
      Await.until("a rebuild", () -> victim.server().status().more().startedNanos() != started);

      register(client, "10.0.0.2");
      await(victim, "10.0.0.1", "10.0.0.2");
      assertThat(victim.count("queries", "outcome", "noerror")).isPositive();
    }
  }

  @Test
  void udpPortInUse_isAnError() throws IOException {
    int port = FreePorts.find(1).get(0);
    try (DatagramSocket taken = new DatagramSocket(new InetSocketAddress("127.0.0.1", port));
        Servers servers =
            new Servers(directory, 1, "dns.services", "pay", "dns.port", taken.getLocalPort())) {
      assertThatThrownBy(() -> servers.start(1))
          .isInstanceOf(UncheckedIOException.class)
          .hasMessageContainingAll("127.0.0.1:" + port, "UDP (dns.port)", "in use");
    }
  }

  /** The resolver sends from 127.0.0.1, so a wildcard socket would respond from there, too. */
  @Test
  void wildcard_respondsFromTheQueriedAddress() throws IOException {
    try (Servers servers =
        new Servers(directory, 1, "dns.services", "pay", "dns.bind", "0.0.0.0")) {
      int port = servers.start(1).resolver().server().getPort();
      for (NetworkInterface each : Collections.list(NetworkInterface.getNetworkInterfaces())) {
        for (InetAddress address : Collections.list(each.getInetAddresses())) {
          if (each.isUp() && address instanceof Inet4Address) {
            Resolver resolver = new Resolver(new InetSocketAddress(address, port));
            assertThat(resolver.ask("example.com", A).code()).isEqualTo("REFUSED");
          }
        }
      }
    }
  }
}
