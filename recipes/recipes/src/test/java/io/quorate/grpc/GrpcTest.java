package io.quorate.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ServerCalls;
import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.recipes.discovery.Discovery;
import io.quorate.recipes.discovery.Health;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Registration;
import io.quorate.recipes.internal.report.Topics;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.FreePorts;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls real gRPC servers. The comments name reports about other resolvers. */
@Tag("slow")
class GrpcTest {
  private static final Duration LONG = Duration.ofSeconds(30);
  private static final MethodDescriptor<String, String> METHOD =
      MethodDescriptor.newBuilder(new Text(), new Text())
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName("Pay/Name")
          .build();

  @AutoClose private static final EmbeddedEnsemble ENSEMBLE = EmbeddedEnsemble.start(1);

  private final Deque<AutoCloseable> resources = new ArrayDeque<>();
  private final QuorateClient owner = keep(ENSEMBLE.client("instances"));
  private final Quorate caller = Quorate.on(keep(ENSEMBLE.client("caller")));
  private final AtomicInteger discoveries = new AtomicInteger();

  /** Each element answers a call that an instance holds open. */
  private final BlockingQueue<Runnable> held = new LinkedBlockingQueue<>();

  private String service;

  @BeforeEach
  void registerProvider(TestInfo test) {
    service = test.getTestMethod().orElseThrow().getName();
    keep(
        QuorateNameResolverProvider.register(
            name -> {
              discoveries.incrementAndGet();
              return caller.discover(name);
            }));
  }

  @AfterEach
  void closeAll() throws Exception {
    for (AutoCloseable resource : resources) {
      resource.close();
    }
  }

  /** grpc#12295 */
  @Test
  void newInstance_getsCallsWithoutAFailure() throws Exception {
    register(serve("a"));
    ManagedChannel channel = channel("");
    awaitAnswers(channel, "a");
    register(serve("b"));
    awaitAnswers(channel, "a", "b");
  }

  /** grpc-java#5692, grpc-java#5032 */
  @Test
  void emptyService_failsCalls_andRecovers() throws Exception {
    ManagedChannel channel = channel("");
    assertThatThrownBy(() -> call(channel))
        .hasMessageContaining("UNAVAILABLE: No instance of /services/" + service);
    Future<String> waiting = send(channel, CallOptions.DEFAULT.withWaitForReady(), "");
    Registration a = register(serve("a"));
    assertThat(waiting).succeedsWithin(LONG).isEqualTo("a");
    a.close();
    awaitFailure(channel);
    assertThatThrownBy(() -> call(channel)).hasMessageContaining("No instance");
  }

  /** grpc-spring#939, grpc-spring#240 */
  @Test
  void portAttribute_isUsedAndFollowed() throws Exception {
    Registration a =
        register(Instance.at("127.0.0.1", 1).with("gRPC_port", "" + serve("a").port()));
    ManagedChannel channel = channel("");
    awaitAnswers(channel, "a");
    int next = serve("b").port();
    a.updateAsync(it -> it.with("gRPC_port", "" + next)).get();
    awaitAnswers(channel, "b");
  }

  @Test
  void invalidAddress_affectsOnlyItsInstance() throws Exception {
    register(Instance.at("127.0.0.1", 1).with("gRPC_port", "none"));
    register(Instance.at("127.0.0.1", 2).with("gRPC_port", "70000"));
    register(Instance.at("127.0.0.1", 3));
    register(serve("a"));
    assertThat(answers(channel(""))).containsExactly("a");
  }

  /** grpc-spring#647 */
  @Test
  void weights_applyAndChange() throws Exception {
    Registration a = register(serve("a").weight(0));
    register(serve("b").weight(1));
    ManagedChannel channel = channel("");
    assertThat(answers(channel)).containsExactly("b");
    a.updateAsync(it -> it.weight(Instance.WEIGHT_MAX)).get();
    awaitAnswers(channel, "a");
  }

  @Test
  void reserve_getsTheCallsOfAnUnreachableInstance() throws Exception {
    register(Instance.at("127.0.0.1", 1));
    register(serve("reserve").weight(0));
    assertThat(answers(channel(""))).containsExactly("reserve");
  }

  @Test
  void reserve_getsTheCallsOfAnInstanceThatNeverAnswersItsConnection() throws Exception {
    register(Instance.at("127.0.0.1", keep(new ServerSocket(0)).getLocalPort()));
    register(serve("reserve").health(Health.DEGRADED));
    assertThat(send(channel(""), CallOptions.DEFAULT, ""))
        .succeedsWithin(LONG)
        .isEqualTo("reserve");
  }

  @Test
  void query_selectsByAllItsAttributes() throws Exception {
    register(serve("a").with("version", "1").with("team", "x y"));
    register(serve("b").with("version", "2+7").with("team", "x y"));
    register(serve("c").with("version", "2+7"));
    assertThat(answers(channel("?version=2+7&team=x%20y"))).containsExactly("b");
    assertThatThrownBy(() -> call(channel("?version=3"))).hasMessageContaining("No instance");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"quorate://pay", "quorate:pay", "quorate://host/pay", "quorate:///pay?version"})
  void invalidTarget_isExplained(String target) {
    assertThatThrownBy(() -> NettyChannelBuilder.forTarget(target).usePlaintext().build())
        .hasMessageContaining("Expected a target such as quorate:///pay");
  }

  /** grpc-spring#621 */
  @Test
  void targetWithoutScheme_staysWithDns() throws Exception {
    assertThat(call(build(NettyChannelBuilder.forTarget("127.0.0.1:" + serve("a").port()))))
        .isEqualTo("a");
  }

  @Test
  void laterProvider_resolvesUntilItIsClosed() throws Exception {
    register(serve("a"));
    try (AutoCloseable later =
        QuorateNameResolverProvider.register(name -> caller.discover("/other", name))) {
      assertThatThrownBy(() -> call(channel(""))).hasMessageContaining("No instance of /other/");
    }
    assertThat(call(channel(""))).isEqualTo("a");
  }

  /** grpc-spring#311 */
  @Test
  void channels_shareOneDiscovery() throws Exception {
    register(serve("a"));
    for (int i = 0; i < 3; i++) {
      ManagedChannel channel = channel("");
      call(channel);
      channel.shutdown();
    }
    assertThat(discoveries).hasValue(1);
  }

  @Test
  void callWhoseInstanceDies_runsOnce() throws Exception {
    Server a = server("a", 0);
    register(at(a));
    register(serve("b").weight(0));
    ManagedChannel channel = channel("");
    Future<String> open = send(channel, CallOptions.DEFAULT, "hold a");
    held.take();

    a.shutdownNow().awaitTermination();

    assertThat(open).failsWithin(LONG).withThrowableOfType(ExecutionException.class);
    awaitAnswers(channel, "b");
  }

  /** grpc-spring#1045 asks for a way to set this policy. */
  @Test
  void retryPolicyOfTheApplication_coversACrash() throws Exception {
    Server a = server("a", 0);
    register(at(a));
    register(serve("b").weight(0));
    Map<String, ?> retry =
        Map.of(
            "maxAttempts",
            5.0,
            "initialBackoff",
            "0.05s",
            "maxBackoff",
            "1s",
            "backoffMultiplier",
            2.0,
            "retryableStatusCodes",
            List.of("UNAVAILABLE"));
    ManagedChannel channel =
        build(
            builder("")
                .defaultServiceConfig(
                    Map.of(
                        "methodConfig",
                        List.of(Map.of("name", List.of(Map.of()), "retryPolicy", retry)))));
    Future<String> open = send(channel, CallOptions.DEFAULT, "hold a");
    held.take();
    a.shutdownNow().awaitTermination();
    assertThat(open).succeedsWithin(LONG).isEqualTo("b");
    assertThat(answers(channel)).containsExactly("b");
  }

  /** grpc#29996, grpc-spring#241 */
  @Test
  void restartAtTheSameAddress_getsCallsAgain() throws Exception {
    Instance instance = Instance.at("127.0.0.1", FreePorts.find(1).get(0));
    Registration first = register(instance);
    register(serve("b"));
    ManagedChannel channel = channel("");
    awaitAnswers(channel, "b");
    first.close();
    server("a", instance.port());
    register(instance);
    awaitAnswers(channel, "a", "b");
  }

  @Test
  void instanceThatRefusesCalls_rests() throws Exception {
    register(serve("a"));
    register(serve("b").weight(0));
    ManagedChannel channel = channel("");
    for (int i = 0; i < 3; i++) {
      assertThat(send(channel, CallOptions.DEFAULT, "refuse")).failsWithin(LONG);
    }
    assertThat(call(channel)).isEqualTo("b");
  }

  @Test
  void drain_waitsForOpenCalls() throws Exception {
    Registration a = register(serve("a"));
    register(serve("b").weight(0));
    ManagedChannel channel = channel("");
    Future<String> open = send(channel, CallOptions.DEFAULT, "hold a");
    Runnable answer = held.take();
    ENSEMBLE.await("the report", () -> !reports().isEmpty());
    String before = reports();
    CompletableFuture<?> drain = a.drainAsync();
    ENSEMBLE.await("the next report", () -> !reports().equals(before));
    assertThat(answers(channel)).containsExactly("b");
    assertThat(drain).isNotDone();
    answer.run();
    assertThat(open).succeedsWithin(LONG).isEqualTo("a");
    assertThat(drain).succeedsWithin(LONG);
  }

  @Test
  void missingInstance_getsCalls() throws Exception {
    register(serve("a"));
    try (Subscription frozen = ENSEMBLE.freeze(owner);
        Discovery seen = caller.discover(service).start()) {
      seen.await(LONG);
      ENSEMBLE.expireSession(owner.sessionId());
      ENSEMBLE.await("the expiry", () -> seen.instances().list().isEmpty());
      assertThat(call(channel(""))).isEqualTo("a");
    }
  }

  @Test
  void idleChannel_wakesUpWithoutServers() throws Exception {
    register(serve("a"));
    ManagedChannel channel = channel("");
    call(channel);
    ENSEMBLE.stop(1);
    try {
      channel.enterIdle();
      assertThat(call(channel)).isEqualTo("a");
    } finally {
      ENSEMBLE.restart(1);
      ENSEMBLE.awaitServing();
    }
  }

  @Test
  void otherPolicy_getsThePreferredInstances_andDelaysDrains() throws Exception {
    register(serve("a"));
    register(serve("b"));
    register(serve("c").health(Health.DOWN));
    awaitAnswers(build(builder("").defaultLoadBalancingPolicy("round_robin")), "a", "b");
    ENSEMBLE.await("a report with a delay", () -> reports().contains(":2000"));
  }

  private String reports() {
    String path = Topics.CALLERS.folder("/services/" + service);
    return owner.existsAsync(path).join().isEmpty()
        ? ""
        : owner.childrenAsync(path).join().names().stream()
            .map(
                name ->
                    new String(
                        owner.getAsync(path + "/" + name).join().data(), StandardCharsets.UTF_8))
            .collect(Collectors.joining());
  }

  private <T extends AutoCloseable> T keep(T resource) {
    resources.push(resource);
    return resource;
  }

  private Server server(String name, int port) throws IOException {
    ServerCalls.UnaryMethod<String, String> method =
        (request, response) -> {
          Runnable answer =
              () -> {
                response.onNext(name);
                response.onCompleted();
              };
          if (request.equals("refuse")) {
            response.onError(Status.UNAVAILABLE.asException());
          } else if (request.equals("hold " + name)) {
            held.add(answer);
          } else {
            answer.run();
          }
        };
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", port))
            .addService(
                ServerServiceDefinition.builder("Pay")
                    .addMethod(METHOD, ServerCalls.asyncUnaryCall(method))
                    .build())
            .build()
            .start();
    resources.push(server::shutdownNow);
    return server;
  }

  private Instance serve(String name) throws IOException {
    return at(server(name, 0));
  }

  private static Instance at(Server server) {
    return Instance.at("127.0.0.1", server.getPort());
  }

  private Registration register(Instance instance) throws InterruptedException {
    Registration registration =
        Quorate.on(owner).register(service, instance).drainTimeout(LONG.multipliedBy(2)).start();
    registration.await(LONG);
    return registration;
  }

  private NettyChannelBuilder builder(String query) {
    return NettyChannelBuilder.forTarget("quorate:///" + service + query)
        .defaultLoadBalancingPolicy("quorate");
  }

  private ManagedChannel build(NettyChannelBuilder builder) {
    ManagedChannel channel = builder.usePlaintext().build();
    resources.push(channel::shutdownNow);
    return channel;
  }

  private ManagedChannel channel(String query) {
    return build(builder(query));
  }

  private static Future<String> send(Channel channel, CallOptions options, String request) {
    return ClientCalls.futureUnaryCall(channel.newCall(METHOD, options), request);
  }

  private static String call(Channel channel) {
    return ClientCalls.blockingUnaryCall(channel, METHOD, CallOptions.DEFAULT, "");
  }

  private static Set<String> answers(Channel channel) {
    return Stream.generate(() -> call(channel)).limit(30).collect(Collectors.toSet());
  }

  private static void awaitAnswers(Channel channel, String... names) {
    ENSEMBLE.await("answers of " + List.of(names), () -> answers(channel).equals(Set.of(names)));
  }

  private static void awaitFailure(ManagedChannel channel) {
    ENSEMBLE.await(
        "a channel without instances",
        () -> channel.getState(true) == ConnectivityState.TRANSIENT_FAILURE);
  }

  private static final class Text implements MethodDescriptor.Marshaller<String> {
    @Override
    public InputStream stream(String value) {
      return new ByteArrayInputStream(value.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public String parse(InputStream stream) {
      try {
        return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
