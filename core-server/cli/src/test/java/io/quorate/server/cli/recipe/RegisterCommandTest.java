package io.quorate.server.cli.recipe;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.quorate.recipes.discovery.Discovery;
import io.quorate.recipes.discovery.Health;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Registration;
import io.quorate.recipes.discovery.internal.Balancer;
import io.quorate.recipes.discovery.internal.InstancePayload;
import io.quorate.recipes.discovery.internal.Pick;
import io.quorate.recipes.internal.report.Topics;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.cli.ProgramFixture;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.transport.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Goal: {@code quorate register} offers an instance only while its program can take calls. */
@Tag("slow")
@EnabledOnOs(value = OS.LINUX, disabledReason = "only Linux can supervise a command")
class RegisterCommandTest extends ProgramFixture {
  private static final String SERVE = "echo $$ >pid; exec sleep 600";

  private final AtomicInteger checks = new AtomicInteger();

  /** Maps the number of a check to the status of its answer. */
  private volatile IntUnaryOperator status = check -> 200;

  private HttpServer http;
  private int port;

  @BeforeEach
  void serveChecks() throws IOException {
    status = check -> 200;
    checks.set(0);
    http = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    http.createContext(
        "/",
        exchange -> {
          boolean login = exchange.getRequestURI().getPath().equals("/login");
          exchange.getResponseHeaders().add("Location", "/login");
          exchange.sendResponseHeaders(
              login ? 200 : status.applyAsInt(checks.incrementAndGet()), -1);
          exchange.close();
        });
    http.start();
    port = http.getAddress().getPort();
  }

  @AfterEach
  void stopServing() {
    http.stop(0);
  }

  private String line() {
    return "register %s --port %d --host 127.0.0.1 --id one --check-interval 10ms"
        .formatted(name, port);
  }

  private CommandRun register(String script) {
    return begin(line() + " --drain 0s --check http://127.0.0.1:" + port + "/health", script);
  }

  private String znode() {
    return "/services/" + name + "/one";
  }

  private Optional<Instance> instance() {
    return quorate
        .client()
        .getAsync(znode())
        .handle((found, absent) -> Optional.ofNullable(found))
        .join()
        .map(found -> InstancePayload.decode("one", found.data()));
  }

  private void awaitInstance(Predicate<Instance> condition) {
    Await.until(() -> "another " + instance(), () -> instance().filter(condition).isPresent());
  }

  private void awaitChecks(int more) {
    int wanted = checks.get() + more;
    Await.until("more checks", () -> checks.get() >= wanted);
  }

  /** hashicorp/envconsul#117: the parent keeps running after its child has exited. */
  @Tag("smoke")
  @Test
  void instance_existsFromTheFirstPassUntilTheExit() throws IOException {
    status = check -> 503;
    CommandRun run = register(until("go") + "exit 4");
    awaitChecks(3);
    assertThat(instance()).isEmpty();

    status = check -> 204;
    awaitInstance(Instance::isAvailable);
    touch("go");

    assertThat(exitCode(run)).isEqualTo(4);
    assertThat(instance()).isEmpty();
  }

  @Test
  void options_describeTheInstance_andTheDefaultCheckConnectsToIt() {
    begin(line() + " --drain 0s --scheme grpc --zone a --weight 3 --attribute v=1=2", SERVE);

    awaitInstance(Instance::isAvailable);

    assertThat(instance())
        .contains(
            Instance.at("127.0.0.1", port)
                .id("one")
                .scheme("grpc")
                .zone("a")
                .weight(3)
                .with("v", "1=2"));
  }

  @Test
  void closedPort_isReported_andNotRegistered() {
    CommandRun run =
        begin(
            "register " + name + " --port 1 --id one --check-interval 10ms --check-timeout 200ms",
            SERVE);

    awaitMessage(run, "not registered yet, because the check tcp://");

    assertThat(instance()).isEmpty();
  }

  /** hashicorp/consul#779, #1208 and #2890: single failures make an instance flap. */
  @Test
  void flappingCheck_changesNothing() throws InterruptedException {
    CommandRun run = register(SERVE);
    awaitInstance(Instance::isAvailable);

    status = check -> check % 3 == 0 ? 200 : 500;
    awaitChecks(8);
    assertThat(quorate.client().get(znode()).stat().version()).isZero();

    status = check -> 500;
    awaitInstance(instance -> instance.health() == Health.DOWN);
    assertThat(run.err()).contains("the instance is DOWN", "found 500");
    status = check -> check % 2 == 0 ? 200 : 500;
    awaitChecks(6);
    assertThat(quorate.client().get(znode()).stat().version()).isOne();

    status = check -> 200;
    awaitInstance(Instance::isAvailable);
  }

  /** hashicorp/consul#12526: a check follows redirects to other services. */
  @Test
  void redirect_failsTheCheck() {
    CommandRun run = register(SERVE);
    awaitInstance(Instance::isAvailable);

    status = check -> 302;

    awaitMessage(run, "found 302; a check follows no redirects");
  }

  /** hashicorp/consul#6781: checks that time out. This answer never lets a read time out. */
  @Test
  void answerThatNeverEnds_failsTheCheck_andIsDisconnected() throws Exception {
    try (ServerSocket slow = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"))) {
      slow.setSoTimeout(60_000);
      String check = " --check-timeout 500ms --check http://127.0.0.1:" + slow.getLocalPort();
      CommandRun run = begin(line() + check, SERVE);
      try (Socket socket = slow.accept()) {
        socket.getOutputStream().write("HTTP/1.1 200 OK\r\nSlow: ".getBytes(UTF_8));
        Await.until("the disconnect", () -> !accepts(socket));
      }

      awaitMessage(run, "not registered yet");
      assertThat(instance()).isEmpty();
    }
  }

  private static boolean accepts(Socket socket) {
    try {
      socket.getOutputStream().write('x');
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  @Test
  void sigterm_drainsWhileTheCommandStillRuns() throws Exception {
    Process process = spawn(line() + " --drain 10m", "echo $$ >pid; " + until("go"));
    ProcessHandle command = processIn("pid");
    awaitInstance(Instance::isAvailable);

    process.destroy();

    awaitInstance(Instance::draining);
    assertThat(runs(command)).isTrue();
    touch("go");
    assertThat(exitCode(process)).isZero();
    assertThat(instance()).isEmpty();
  }

  @Test
  void sigterm_keepsTheCommand_untilTheCallerHasFinished() throws Exception {
    Process process = spawn(line() + " --drain-timeout 10m --warm-up 1h", SERVE);
    ProcessHandle command = processIn("pid");
    try (Discovery caller = quorate.discover(name).start()) {
      caller.await(EmbeddedEnsemble.WAIT_TIMEOUT);
      Await.until("the instance", () -> !caller.unwrap(Balancer.class).usable().isEmpty());
      Await.until(
          "the report",
          () ->
              quorate
                  .client()
                  .existsAsync(Topics.CALLERS.folder("/services/" + name))
                  .join()
                  .isPresent());
      try (Pick call = caller.unwrap(Balancer.class).pick()) {
        assertThat(call.instance().warmth()).isEqualTo(10);
        process.destroy();
        awaitInstance(Instance::draining);
        assertThat(runs(command)).isTrue();
      }
      assertThat(exitCode(process)).isZero();
    }
  }

  /** hashicorp/consul#868: a new registration forgets the state of the check. */
  @Test
  void lostSession_registersAgainWithItsHealth_andKeepsTheCommand() throws InterruptedException {
    register(SERVE);
    ProcessHandle command = processIn("pid");
    awaitInstance(Instance::isAvailable);
    status = check -> 500;
    awaitInstance(instance -> !instance.isAvailable());
    long session = quorate.client().get(znode()).stat().ephemeralOwner();

    ensemble.expireSession(session);

    Await.until(
        "a new session",
        () ->
            quorate.client().existsAsync(znode()).join().stream()
                .anyMatch(stat -> stat.ephemeralOwner() != session));
    assertThat(instance().orElseThrow().health()).isEqualTo(Health.DOWN);
    assertThat(runs(command)).isTrue();
  }

  @Test
  void idOfAPredecessor_isTakenOverWhenItIsFree() throws InterruptedException {
    try (Registration old = quorate.register(name, Instance.at("old", 1).id("one")).start()) {
      old.await(EmbeddedEnsemble.WAIT_TIMEOUT);
      register(SERVE);
      awaitChecks(5);
    }
    awaitInstance(instance -> instance.port() == port);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--port 0",
        "--port 1 --host 0.0.0.0",
        "--port 1 --weight -1",
        "--port 1 --check localhost:80/health",
        "--port 1 --check tcp://localhost",
        "--port 1 --check http://ann:secret@localhost/",
        "--port 1 --check-timeout 0s"
      })
  void invalidOptions_areRefusedBeforeTheCommandBegins(String options) {
    CommandRun run = begin("register " + name + " " + options, "echo >ran");

    assertThat(exitCode(run)).as(run.err()).isEqualTo(ExitCodes.USAGE);
    assertThat(run.err()).doesNotContain("secret");
    assertThat(lines("ran")).isEmpty();
  }
}
