package io.quorate.server.dns;

import static io.netty.handler.codec.dns.DnsRecordType.A;
import static io.netty.handler.codec.dns.DnsRecordType.AAAA;
import static io.netty.handler.codec.dns.DnsRecordType.ANY;
import static io.netty.handler.codec.dns.DnsRecordType.AXFR;
import static io.netty.handler.codec.dns.DnsRecordType.IXFR;
import static io.netty.handler.codec.dns.DnsRecordType.SOA;
import static io.netty.handler.codec.dns.DnsRecordType.SRV;
import static io.netty.handler.codec.dns.DnsRecordType.TXT;
import static io.quorate.server.dns.Resolver.framed;
import static io.quorate.server.dns.Resolver.query;
import static io.quorate.server.dns.Resolver.withEdns;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Meter;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.dns.DnsRecordType;
import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.data.Acl;
import io.quorate.recipes.discovery.Health;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Registration;
import io.quorate.recipes.discovery.internal.ServiceZnodes;
import io.quorate.recipes.internal.report.Topics;
import io.quorate.server.NodeReader;
import io.quorate.server.dns.Resolver.Response;
import io.quorate.server.statemachine.StateView;
import io.quorate.server.threads.FailureLogger;
import io.quorate.server.transport.Await;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Goal: DNS avoids the faults that users have reported for Consul, CoreDNS, Mesos-DNS and HAProxy.
 * Method: one server. A test that changes instances has a service of its own.
 */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // start sets the fields
class ReportsTest {
  private static final String SOA_RECORD = "test. 5 SOA minimum=5";
  private static final int CONNECTIONS_MAX = 8;

  private Servers servers;
  private Servers.Member member;
  private Resolver dns;
  private QuorateClient client;

  @BeforeAll
  void start(@TempDir Path directory) {
    servers =
        new Servers(
            directory,
            1,
            "dns.connections.max",
            CONNECTIONS_MAX,
            "dns.services",
            "pay, empty, v6, health, weights, names, broken, moving, later, Mixed_Case, fifty,"
                + " huge, auth=/services/go.micro:auth, web.billing = /billing/services/web");
    member = servers.start(1);
    dns = member.resolver();
    client = servers.connect(member);
    register(
        "pay",
        Instance.at("10.0.0.1", 80),
        Instance.at("10.0.0.1", 81),
        Instance.at("10.0.0.1", 81).id("twin"),
        Instance.at("10.0.0.2", 80));
    register("fifty", many(50));
    await("pay.test", A, "10.0.0.1", "10.0.0.2");
    Await.until("fifty instances", () -> dns.tcp(query("fifty.test", A)).answers().size() == 50);
  }

  @AfterAll
  void stop() {
    servers.close();
  }

  private static Instance[] many(int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> Instance.at("10.1." + i / 256 + "." + i % 256, 80))
        .toArray(Instance[]::new);
  }

  private List<Registration> register(String service, Instance... instances) {
    List<Registration> all =
        Stream.of(instances)
            .map(each -> Quorate.on(client).register(service, each).start())
            .toList();
    all.stream().map(Registration::awaitAsync).forEach(CompletableFuture::join);
    return all;
  }

  private void await(String name, DnsRecordType type, String... data) {
    Await.until(
        () -> List.of(data) + " in " + dns.ask(name, type),
        () -> dns.ask(name, type).data().equals(List.of(data)));
  }

  private void assertMiss(String name, DnsRecordType type, String code) {
    Response response = dns.ask(name, type);
    assertThat(response.code()).as(name).isEqualTo(code);
    assertThat(response.isAuthoritative()).isTrue();
    assertThat(response.answers()).isEmpty();
    assertThat(response.authorities()).containsExactly(SOA_RECORD);
  }

  // ---- records ---------------------------------------------------------------------------------

  @Tag("smoke")
  @Test
  void instances_comeAndGo() {
    List<Registration> both =
        register("moving", Instance.at("10.0.0.1", 80), Instance.at("10.0.0.2", 80));
    await("moving.test", A, "10.0.0.1", "10.0.0.2");
    both.get(0).close();
    await("moving.test", A, "10.0.0.2");
    assertMiss("10-0-0-1.moving.test", A, "NXDOMAIN");
    both.get(1).close();
    await("moving.test", A);
    assertMiss("moving.test", SRV, "NOERROR");
  }

  /** Consul 832 and 1470: a target did not resolve. Consul 1931 shows repeated addresses. */
  @Tag("smoke")
  @Test
  void srv_hasEachEndpointOnce_andItsTargetsResolve() {
    for (String name : List.of("pay.test", "_pay._tcp.test")) {
      Response response = dns.ask(name, SRV);
      assertThat(response.answers())
          .containsExactlyInAnyOrder(
              name + ". 5 SRV 0 256 80 10-0-0-1.pay.test.",
              name + ". 5 SRV 0 256 81 10-0-0-1.pay.test.",
              name + ". 5 SRV 0 256 80 10-0-0-2.pay.test.");
      assertThat(response.additional())
          .containsExactlyInAnyOrder(
              "10-0-0-1.pay.test. 5 A 10.0.0.1", "10-0-0-2.pay.test. 5 A 10.0.0.2");
    }
    assertThat(dns.ask("10-0-0-2.pay.test", A).data()).containsExactly("10.0.0.2");
  }

  /** Consul 1470. */
  @Test
  void ipv6_hasAaaaRecords() {
    register("v6", Instance.at("fd00::7", 80), Instance.at("10.0.0.7", 80));
    await("v6.test", AAAA, "fd00::7");
    await("v6.test", A, "10.0.0.7");
    String target = "fd000000000000000000000000000007.v6.test";
    assertThat(dns.ask("v6.test", SRV).additional()).contains(target + ". 5 AAAA fd00::7");
    assertThat(dns.ask(target, AAAA).data()).containsExactly("fd00::7");
    assertMiss(target, A, "NOERROR");
  }

  /** Consul 1217, Mesos-DNS 94, 338 and 365: after NXDOMAIN, resolvers ask for no other type. */
  @Test
  void nameWithoutTheType_isNoData() {
    assertMiss("pay.test", AAAA, "NOERROR");
    assertMiss("pay.test", TXT, "NOERROR");
    assertMiss("_pay._tcp.test", A, "NOERROR");
    assertMiss("empty.test", A, "NOERROR");
  }

  /** Mesos-DNS 57 and Consul 1906. */
  @Test
  void missingName_isNxdomain_andTheDomainHasAnSoa() {
    assertMiss("nothing.test", A, "NXDOMAIN");
    assertMiss("x.pay.test", A, "NXDOMAIN");
    assertMiss("_pay._udp.test", SRV, "NXDOMAIN");
    assertThat(dns.ask("test", SOA).answers()).containsExactly(SOA_RECORD);
    assertThat(dns.ask("test", SOA).authorities()).isEmpty();
  }

  /** Consul 1906: a resolver that walks down the labels stops at NXDOMAIN. */
  @Test
  void parentsOfNames_exist() {
    for (String name : List.of("test", "_tcp.test", "billing.test", "_tcp.billing.test")) {
      assertMiss(name, A, "NOERROR");
    }
  }

  /** Consul 533 and 9786. Resolvers also vary the case, and expect it back unchanged. */
  @Test
  void case_isIgnoredAndKept() {
    register("Mixed_Case", Instance.at("10.0.0.3", 80));
    await("mixed_case.test", A, "10.0.0.3");
    Response response = dns.ask("mIXED_caSe.TeSt", A);
    assertThat(response.question()).isEqualTo("mIXED_caSe.TeSt.");
    assertThat(response.answers()).containsExactly("mIXED_caSe.TeSt. 5 A 10.0.0.3");
  }

  /** Consul 5007, go-micro 185 and Spring Cloud Consul 68. */
  @Test
  void serviceWhoseNameIsNoLabel_getsAnotherName() {
    register("go.micro:auth", Instance.at("10.0.0.4", 80));
    await("auth.test", A, "10.0.0.4");
  }

  /** Consul 2695, 16918 and 20954: a CNAME without recursion leaves clients with no address. */
  @Test
  void hostName_isOnlyATarget_andUnusableHostsAreCounted() {
    List<Registration> all =
        register(
            "names",
            Instance.at("DB.example.com.", 5432),
            Instance.at("10.0.0.5", 0),
            Instance.at("0.0.0.0", 80),
            Instance.at("a..b", 80),
            Instance.at("x".repeat(64), 80),
            Instance.at("b\u00fccher", 80));
    Await.until("six problems", () -> member.gauge("incomplete") == 6);
    await("names.test", SRV, "0 256 5432 db.example.com.");
    await("names.test", A, "10.0.0.5");
    assertThat(dns.ask("names.test", SRV).additional()).isEmpty();
    all.forEach(Registration::close);
    Await.until("no problem", () -> member.gauge("incomplete") == 0);
  }

  @Test
  void invalidData_isLeftOut_likeDiscovery() throws InterruptedException {
    register("broken", Instance.at("10.0.0.1", 80));
    client.create(
        "/services/broken/byHand", "{\"address\":\"10.0.0.2\",\"port\":80}".getBytes(UTF_8));
    await("broken.test", A, "10.0.0.1", "10.0.0.2");
    client.set("/services/broken/byHand", "{".getBytes(UTF_8));
    client.create("/services/broken/noData", null);
    Await.until("two problems", () -> member.gauge("incomplete") == 2);
    await("broken.test", A, "10.0.0.1");
    client.delete("/services/broken/byHand");
    client.delete("/services/broken/noData");
    Await.until("no problem", () -> member.gauge("incomplete") == 0);
  }

  @Test
  void drainingAndUnhealthyInstances_areLeftOut_butTheirTargetsResolve()
      throws InterruptedException {
    List<Registration> all =
        register(
            "health",
            Instance.at("10.0.0.1", 80),
            Instance.at("10.0.0.2", 80).health(Health.DEGRADED),
            Instance.at("10.0.0.3", 80).health(Health.DOWN));
    await("10-0-0-3.health.test", A, "10.0.0.3");
    await("health.test", A, "10.0.0.1");
    all.get(0).update(it -> it.draining(true));
    await("health.test", SRV, "0 256 80 10-0-0-2.health.test.");
    assertThat(dns.ask("10-0-0-1.health.test", A).data()).containsExactly("10.0.0.1");
    all.get(1).update(it -> it.draining(true));
    await("health.test", A);
  }

  /** HAProxy 1910 and 3300: weights below 256 look equal. Mesos-DNS 515: 0 disables a server. */
  @Test
  void weights_keepTheirRatio_andAreNeverZero() {
    register("weights", Instance.at("10.0.0.1", 1).weight(0));
    await("weights.test", SRV, "0 1 1 10-0-0-1.weights.test.");
    register("weights", Instance.at("10.0.0.2", 1), Instance.at("10.0.0.3", 1).weight(255));
    await(
        "weights.test", SRV, "0 256 1 10-0-0-2.weights.test.", "0 65280 1 10-0-0-3.weights.test.");
    register("weights", Instance.at("10.0.0.4", 1).weight(Instance.WEIGHT_MAX));
    await(
        "weights.test",
        SRV,
        "0 1 1 10-0-0-2.weights.test.",
        "0 16 1 10-0-0-3.weights.test.",
        "0 65535 1 10-0-0-4.weights.test.");
  }

  @Test
  void tooManyChildren_areReported_andLongTextsAreNotKept() throws Exception {
    String text = "x".repeat(10_000);
    client.create("/services/crowd", null);
    client.create(
        "/services/crowd/0",
        ServiceZnodes.data("crowd", Instance.at("h", 1).id("0").zone(text).with("a", text), text));
    for (int i = 0; i < 60; i++) {
      client.create("/services/crowd/z" + i + text, null);
    }
    ExposedService service = new ExposedService("crowd.test", "/services/crowd");
    try (StateView state =
        NodeReader.read(member.server(), node -> node.view().state().view(), StateView::close)) {
      service.update(state);
    }

    assertThat(service.problems()).anyMatch(it -> it.contains("has too many children"));
    assertThat(service.instances().entries()).singleElement().asString().hasSizeLessThan(1_000);
  }

  @Test
  void anyNumberOfQueries_filesOneReport() throws InterruptedException {
    String folder = Topics.CALLERS.folder("/services/empty");
    for (int i = 0; i < 100; i++) {
      dns.ask("empty.test", A);
      dns.ask("other-" + i + ".test", A);
    }
    Await.until("the report", () -> client.existsAsync(folder).join().isPresent());

    assertThat(client.children(folder).names()).hasSize(1);
    assertThat(client.children(Topics.CALLERS.folder("/services")).names())
        .noneMatch(it -> it.startsWith("other"));
  }

  @Test
  void everyInstance_comesFirstSometimes() {
    Set<String> first = new HashSet<>();
    Await.until(
        "both orders",
        () -> first.add(dns.ask("pay.test", A).answers().get(0)) && first.size() == 2);
  }

  // ---- what is public --------------------------------------------------------------------------

  @Tag("smoke")
  @Test
  void onlyExposedServicesAppear_whateverTheirAcl() throws InterruptedException {
    register("secret", Instance.at("10.9.9.9", 80));
    Quorate.on(client)
        .register("/billing/services", "web", Instance.at("10.0.0.8", 80))
        .start()
        .awaitAsync()
        .join();
    client.setAcl("/billing/services/web/10.0.0.8:80", Acl.CLOSED);
    client.setAcl("/billing/services/web", Acl.CLOSED);
    register("later", Instance.at("10.0.0.9", 80));
    await("later.test", A, "10.0.0.9");
    assertThat(dns.ask("_web._tcp.billing.test", SRV).data())
        .containsExactly("0 256 80 10-0-0-8.web.billing.test.");

    for (String name : List.of("%s.test", "_%s._tcp.test", "10-9-9-9.%s.test")) {
      assertThat(dns.ask(name.formatted("secret"), SRV))
          .usingRecursiveComparison()
          .ignoringFields("question")
          .isEqualTo(dns.ask(name.formatted("absent"), SRV));
    }
    assertMiss("web.test", A, "NXDOMAIN");
    assertMiss("10-9-9-9.pay.test", A, "NXDOMAIN");
  }

  @Test
  void otherDomains_classesAndTransfers_areRefused() {
    byte[] chaos = query("pay.test", TXT);
    chaos[chaos.length - 1] = 3;
    for (byte[] query :
        List.of(
            query("example.com", A),
            query("paytest", A),
            query("", ANY),
            query("test", AXFR),
            query("test", IXFR),
            chaos)) {
      for (Response response : List.of(dns.udp(query), dns.tcp(query))) {
        assertThat(response.flags()).as("response, RD, REFUSED, and no RA").isEqualTo(0x8105);
        assertThat(response.bytes()).isEqualTo(query.length);
      }
    }
  }

  // ---- sizes -----------------------------------------------------------------------------------

  /** Consul 788, 1813 and 1931: answers were cut without the flag, or to no record at all. */
  @Test
  void largeAnswer_isTruncatedOverUdp_andCompleteOverTcp() {
    for (DnsRecordType type : List.of(A, SRV)) {
      Response udp = dns.udp(query("fifty.test", type));
      assertThat(udp.isTruncated()).isTrue();
      assertThat(udp.bytes()).isLessThanOrEqualTo(512);
      assertThat(udp.answers()).isNotEmpty();
      Response tcp = dns.tcp(query("fifty.test", type));
      assertThat(tcp.isTruncated()).isFalse();
      assertThat(tcp.answers()).hasSize(50).containsAll(udp.answers());
    }
  }

  /** Consul 17228. */
  @Test
  void edns_raisesTheSize_upToALimit() {
    for (int size : new int[] {0, 511, 700, 1232, 4096, 65_535}) {
      Response response = dns.udp(withEdns(query("fifty.test", SRV), size, 0));
      assertThat(response.bytes()).isLessThanOrEqualTo(Math.max(512, Math.min(size, 1232)));
      assertThat(response.additional()).containsExactly(". 0 OPT udp=1232");
    }
    Await.until(
        "a complete answer",
        () -> dns.udp(withEdns(query("fifty.test", A), 65_535, 0)).answers().size() == 50);
    assertThat(dns.udp(withEdns(query("pay.test", A), 1232, 1)).additional())
        .as("BADVERS")
        .containsExactly(". " + (1 << 24) + " OPT udp=1232");
  }

  /** Consul 3850: a service with thousands of instances got no answer over TCP. */
  @Test
  void answerBeyond64KiB_isAFullMessage_andAddressesMakeRoom() {
    register("huge", many(1_000));
    Await.until("all", () -> dns.tcp(query("huge.test", A)).answers().size() == 1_000);
    Response fits = dns.tcp(query("huge.test", SRV));
    assertThat(fits.answers()).hasSize(1_000);
    assertThat(fits.additional()).hasSizeBetween(1, 999);

    register("huge", Arrays.copyOfRange(many(2_000), 1_000, 2_000));
    Await.until("all", () -> dns.tcp(query("huge.test", A)).answers().size() == 2_000);
    Response cut = dns.tcp(query("huge.test", SRV));
    assertThat(cut.bytes()).isBetween(65_400, 65_535);
    assertThat(cut.isTruncated()).isFalse();
  }

  @Test
  void floodOfLargeAnswers_isNotAmplified() {
    assertThat(dns.ask("fifty.test", ANY).data()).containsExactly("RFC8482");
    byte[] query = withEdns(query("fifty.test", A), 1232, 0);
    Await.until(
        "a short answer",
        () -> {
          Response response = dns.udp(query);
          return response.isTruncated()
              && response.bytes() <= 4 * query.length
              && !response.answers().isEmpty();
        });
    assertThat(dns.tcp(query).answers()).hasSize(50);
    Await.until("the end of the limit", () -> !dns.udp(query).isTruncated());
  }

  // ---- hostile clients -------------------------------------------------------------------------

  @Test
  void responsesAndFragments_getNoResponse() {
    byte[] response = query("example.com", A);
    response[2] |= (byte) 0x80;
    double before = member.count("queries", "outcome", "dropped");
    assertThat(dns.udp(response, new byte[11], query("pay.test", A)).question())
        .isEqualTo("pay.test.");
    assertThat(member.count("queries", "outcome", "dropped")).isEqualTo(before + 2);
  }

  @Test
  void malformedQueries_getFormerr() {
    byte[] valid = query("pay.test", A);
    List<byte[]> malformed = new ArrayList<>();
    byte[] edns = withEdns(valid, 1232, 0);
    IntStream.range(12, edns.length).forEach(length -> malformed.add(Arrays.copyOf(edns, length)));
    malformed.add(changed(valid, 5, 0));
    malformed.add(changed(valid, 5, 2));
    malformed.add(changed(changed(valid, 12, 0xc0), 13, 12)); // a pointer to itself
    malformed.add(withEdns(edns, 1232, 0));
    malformed.add(query("pay|test", A));
    malformed.add(query("p\u00c3\u00a4y.test", A));
    malformed.add(query("a.".repeat(128) + "test", A));
    for (byte[] query : malformed) {
      Response response = dns.udp(query);
      assertThat(response.code()).as(Arrays.toString(query)).isEqualTo("FORMERR");
      assertThat(response.id()).isEqualTo(Resolver.ID);
    }
    assertThat(dns.udp(changed(valid, 2, 5 << 3)).code()).as("an update").isEqualTo("NOTIMP");
  }

  @Test
  void damagedQueries_allGetAWellFormedResponse() {
    Random random = new Random(40);
    for (int i = 0; i < 3_000; i++) {
      byte[] query = withEdns(query("_pay._tcp.test", SRV), 1232, 0);
      for (int changes = random.nextInt(3); changes >= 0; changes--) {
        query[3 + random.nextInt(query.length - 3)] = (byte) random.nextInt();
      }
      assertThat(dns.udp(query).id()).isEqualTo(Resolver.ID);
    }
  }

  private static byte[] changed(byte[] query, int index, int value) {
    byte[] copy = query.clone();
    copy[index] = (byte) value;
    return copy;
  }

  /** miekg/dns 1314 and CoreDNS 5780: a connection ended after 128 queries. */
  @Test
  void pipelinedQueries_areAllAnswered_alsoAfterAHalfClose() throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (int id = 0; id < 256; id++) {
      all.write(framed(changed(query("fifty.test", SRV), 1, id)));
    }
    try (Socket socket = dns.connect()) {
      socket.getOutputStream().write(all.toByteArray());
      socket.shutdownOutput();
      assertThat(dns.ask("pay.test", A).answers()).as("another client").hasSize(2);
      for (int id = 0; id < 256; id++) {
        assertThat(Resolver.read(socket).id() & 0xff).isEqualTo(id);
      }
      assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }
  }

  @Test
  void longPipeline_isReadAsItIsAnswered() throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (int i = 0; i < 2_000; i++) {
      all.write(framed(query("pay.test", A)));
    }
    try (Socket socket = dns.connect()) {
      socket.getOutputStream().write(all.toByteArray());
      for (int i = 0; i < 2_000; i++) {
        assertThat(Resolver.read(socket).answers()).hasSize(2);
      }
    }
  }

  @Test
  void idleConnections_cannotKeepAClientOut() throws IOException {
    List<Socket> idle = new ArrayList<>();
    try {
      for (int i = 0; i < CONNECTIONS_MAX; i++) {
        idle.add(dns.connect());
        idle.get(i).getOutputStream().write(framed(query("pay.test", A)));
        assertThat(Resolver.read(idle.get(i)).answers()).hasSize(2);
      }
      double before = member.count("evicted");
      assertThat(dns.tcp(query("pay.test", A)).answers()).hasSize(2);
      assertThat(member.count("evicted")).isGreaterThan(before);
      assertThat(idle.get(0).getInputStream().read()).isEqualTo(-1);
    } finally {
      for (Socket socket : idle) {
        socket.close();
      }
    }
  }

  @Test
  void idleConnection_isClosed() {
    DnsCallers callers = new DnsCallers(member.server());
    try (ZoneReader zones = new ZoneReader(member.server(), callers)) {
      EmbeddedChannel channel = new EmbeddedChannel();
      channel.freezeTime();
      TcpHandler.install(
          channel,
          new Responder(member.server().config().dns(), zones, callers),
          new FailureLogger("the test"));

      channel.advanceTimeBy(9, TimeUnit.SECONDS);
      channel.writeInbound(Unpooled.wrappedBuffer(new byte[1])); // half of a length
      assertThat(channel.isOpen()).isTrue();
      channel.advanceTimeBy(1, TimeUnit.SECONDS);
      channel.runPendingTasks();
      assertThat(channel.isOpen()).isFalse();
    }
  }

  @Test
  void page_listsTheMeters() throws IOException {
    assertThat(Files.readAllLines(Path.of("../../docs/operations/dns.md")))
        .filteredOn(line -> line.startsWith("| `quorate.server.dns."))
        .hasSameElementsAs(
            member.server().options().meters().getMeters().stream()
                .map(Meter::getId)
                .filter(id -> id.getName().startsWith("quorate.server.dns."))
                .map(id -> "| `%s` | %s |".formatted(id.getName(), id.getDescription()))
                .toList());
  }
}
