package io.quorate.server.dns;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Registration;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.config.Environment;
import io.quorate.server.embedded.FreePorts;
import io.quorate.server.transport.Await;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Goal: programs without a library find the instances of a service as they come and go. */
@Tag("programs")
class DiscoveryProgramsTest {
  private static final String PAY = "pay.quorate.internal";

  private final List<Integer> ports = FreePorts.find(5);
  private final int clientPort = ports.get(0);
  private final int adminPort = ports.get(1);
  private final int dnsPort = ports.get(2);
  private final Deque<AutoCloseable> opened = new ArrayDeque<>();

  @TempDir private Path directory = Path.of("");

  /** A web server that is registered as an instance of pay. Its responses contain its port. */
  private record Backend(int port, Registration registration) {}

  private Environment settings(int port) {
    return new Environment(
        Map.of(
            "QUORATE_SERVER_ID", "1",
            "QUORATE_DATA_DIR", directory.resolve("data").toString(),
            "QUORATE_ENSEMBLE_SERVERS", "1@127.0.0.1:" + ports.get(3),
            "QUORATE_PEER_PORT", String.valueOf(ports.get(3)),
            "QUORATE_CLIENT_PORT", String.valueOf(clientPort),
            "QUORATE_ADMIN_PORT", String.valueOf(adminPort),
            "QUORATE_DNS_BIND", "127.0.0.1",
            "QUORATE_DNS_PORT", String.valueOf(port),
            "QUORATE_DNS_SERVICES", "pay"),
        "");
  }

  /** Starts {@code quorate server}, and returns a client. */
  private QuorateClient start(int port) {
    CommandRun server = CommandRun.begin(settings(port), "server");
    opened.push(server::stop);
    Await.until(server::err, () -> (server.out() + server.err()).contains("DNS 127.0.0.1"));
    QuorateClient client = QuorateClient.builder("127.0.0.1:" + clientPort).build();
    opened.push(client);
    return client;
  }

  private Backend backend(QuorateClient client, int weight) throws IOException {
    HttpServer web = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    int port = web.getAddress().getPort();
    web.createContext(
        "/",
        exchange -> {
          byte[] body = ("port " + port + "\n").getBytes(UTF_8);
          exchange.getResponseHeaders().add("Content-Type", "text/plain");
          exchange.getResponseHeaders().add("Connection", "close");
          exchange.sendResponseHeaders(200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    web.start();
    opened.push(() -> web.stop(0));
    Instance instance = Instance.at("127.0.0.1", port).weight(weight);
    return new Backend(port, Quorate.on(client).register("pay", instance).start());
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable each : opened) {
      each.close();
    }
  }

  private String dig(String... arguments) {
    List<String> command = new ArrayList<>(List.of("dig", "@127.0.0.1", "-p", "" + dnsPort));
    command.addAll(List.of(arguments));
    try (Program dig = new Program(directory, command)) {
      assertThat(dig.await()).as(dig::output).isZero();
      return dig.output();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void dig_findsInstances_andRepeatsATruncatedQueryOverTcp() {
    QuorateClient client = start(dnsPort);
    List<Registration> all =
        IntStream.rangeClosed(1, 60)
            .mapToObj(
                i -> Quorate.on(client).register("pay", Instance.at("10.0.0." + i, 80)).start())
            .toList();
    Await.until("60 instances", () -> dig("+short", PAY, "SRV").lines().count() == 60);
    assertThat(dig(PAY, "SRV")).contains("Truncated", "ANSWER: 60", "ADDITIONAL: 61", "(TCP)");

    all.subList(1, 60).forEach(Registration::close);
    Await.until("one instance", () -> dig("+short", PAY).equals("10.0.0.1\n"));
    assertThat(dig("+short", "_pay._tcp.quorate.internal", "SRV"))
        .isEqualTo("0 256 80 10-0-0-1." + PAY + ".\n");
    assertThat(dig("other.quorate.internal"))
        .contains("NXDOMAIN", "SOA")
        .doesNotContain("malformed");
  }

  /** Runs the configuration of the documentation. Several instances share one address. */
  @Test
  void haproxy_followsInstancesAndTheirWeights() throws IOException, InterruptedException {
    QuorateClient client = start(dnsPort);
    Backend first = backend(client, 1);
    String page = Files.readString(Path.of("../../docs/operations/dns.md"));
    String config =
        page.split("```haproxy\n", -1)[1]
            .split("```", -1)[0]
            .replaceAll("n[123]:8600", "127.0.0.1:" + dnsPort)
            .replace("bind :8080", "bind 127.0.0.1:" + ports.get(4));
    Path file = Files.writeString(directory.resolve("haproxy.cfg"), config);
    try (Program haproxy =
        new Program(directory, List.of("/usr/sbin/haproxy", "-db", "-f", file.toString()))) {
      awaitShares(haproxy, first, first, first, first);
      Backend second = backend(client, 3);
      awaitShares(haproxy, first, second, second, second);
      first.registration().drain();
      awaitShares(haproxy, second, second, second, second);
      second.registration().close();
      Await.until(haproxy::output, () -> throughProxy().contains("503"));
    }
  }

  /** Waits until three rounds of requests reach these backends, in any order. */
  private void awaitShares(Program haproxy, Backend... round) {
    List<String> expected =
        IntStream.range(0, 3 * round.length)
            .mapToObj(i -> "port " + round[i % round.length].port() + "\n")
            .sorted()
            .toList();
    Await.until(
        haproxy::output,
        () -> expected.stream().map(each -> throughProxy()).sorted().toList().equals(expected));
  }

  private String throughProxy() {
    try (InputStream in = URI.create("http://127.0.0.1:" + ports.get(4)).toURL().openStream()) {
      return new String(in.readAllBytes(), UTF_8);
    } catch (IOException e) {
      return e.getMessage() != null && e.getMessage().contains("code: 503") ? "503" : "failed";
    }
  }

  /**
   * Prometheus asks only the name servers of {@code /etc/resolv.conf}, at port 53. So {@link #main}
   * runs in namespaces with their own network and their own version of that file.
   */
  @Test
  void prometheus_followsInstancesThroughDns() throws IOException {
    Path resolvConf = Files.writeString(directory.resolve("resolv.conf"), "nameserver 127.0.0.1");
    List<String> command =
        List.of(
            "unshare",
            "--map-root-user",
            "--mount",
            "--net",
            "sh",
            "-ec",
            "PATH=$PATH:/sbin; ip link set lo up; mount --bind \"$0\" /etc/resolv.conf; exec"
                + " \"$@\"",
            resolvConf.toString(),
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-cp",
            System.getProperty("java.class.path"),
            getClass().getName(),
            directory.toString());
    try (Program isolated = new Program(directory, command)) {
      assertThat(isolated.await())
          .as(() -> "This test needs ip and unprivileged user namespaces.\n" + isolated.output())
          .isZero();
    }
  }

  public static void main(String[] args) throws Exception {
    DiscoveryProgramsTest test = new DiscoveryProgramsTest();
    test.directory = Path.of(args[0]);
    try {
      test.assertFollows(
          test.start(53), "dns_sd_configs: [{names: [" + PAY + "], refresh_interval: 1s}]");
    } finally {
      test.stop();
    }
  }

  /** Runs the configuration of the documentation. */
  @Test
  void prometheus_followsInstancesThroughHttp() throws IOException {
    QuorateClient client = start(dnsPort);
    String page = Files.readString(Path.of("../../docs/recipes/discovery.md"));
    String job =
        page.split("  - job_name: services\n", -1)[1]
            .split("```", -1)[0]
            .replaceAll("n[123]:2181", "127.0.0.1:" + clientPort)
            .replace("30s", "1s");
    assertFollows(client, job.strip());
  }

  /** Checks any kind of service discovery; see {@link Prometheus} for the parameters. */
  private void assertFollows(QuorateClient client, String discovery) throws IOException {
    Backend first = backend(client, 1);
    try (Prometheus prometheus = new Prometheus(directory, discovery)) {
      prometheus.awaitTargets(first.port());
      Backend second = backend(client, 1);
      first.registration().close();
      prometheus.awaitTargets(second.port());
    }
  }

  @Test
  void serverWhoseDnsPortIsInUse_refusesToStart() throws IOException {
    try (DatagramSocket taken = new DatagramSocket(new InetSocketAddress("127.0.0.1", dnsPort))) {
      CommandRun server = CommandRun.in(settings(taken.getLocalPort()), "server");
      assertThat(server.exitCode()).isEqualTo(ExitCodes.UNAVAILABLE);
      assertThat(server.err()).contains("dns.port", "127.0.0.1:" + dnsPort);
    }
  }
}
