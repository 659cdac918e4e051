package shop;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.recipes.postgres.PostgresServer;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.security.Users;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestClientException;

/**
 * The whole shop on this machine: three Quorate servers that require TLS and a token, PostgreSQL,
 * and a process for each instance. An instance that ends is started again.
 */
final class LocalShop implements AutoCloseable {
  private static final Path LOGS = Path.of("target", "logs");
  private static final RestClient HTTP = client();

  final EmbeddedEnsemble ensemble;
  final HikariDataSource database = new HikariDataSource();
  private final PostgresServer postgres;
  private final List<Integer> ports;
  private final List<String> arguments;
  private final Path token;
  private final Path authority;
  private final Map<Integer, Process> instances = new ConcurrentHashMap<>();
  private final AtomicInteger turn = new AtomicInteger();
  private volatile boolean closed;

  private static RestClient client() {
    JdkClientHttpRequestFactory requests = new JdkClientHttpRequestFactory();
    requests.setReadTimeout(Duration.ofSeconds(2));
    return RestClient.builder().requestFactory(requests).build();
  }

  /** Runs until Ctrl-C, while customers order something. */
  public static void main(String[] args) throws Exception {
    String[] customers = {"ann", "bob", "eve"};
    try (LocalShop shop = new LocalShop(List.of(8081, 8082, 8083))) {
      shop.awaitInstances();
      System.out.println("The shop is at http://127.0.0.1:8081, 8082 and 8083. Ctrl-C ends it.");
      for (int number = 1; true; number++) {
        shop.order(new Order("" + number, customers[number % 3], 100));
        TimeUnit.MILLISECONDS.sleep(200);
      }
    }
  }

  /** Starts everything, and does not wait for the instances. */
  LocalShop(List<Integer> ports, String... arguments) throws IOException, InterruptedException {
    postgres = new PostgresServer();
    this.ports = ports;
    this.arguments = List.of(arguments);
    Path secrets = Files.createTempDirectory(Path.of("target"), "secrets").toAbsolutePath();
    String secret = UUID.randomUUID().toString();
    token = Files.writeString(secrets.resolve("token"), secret);
    Path users = Files.writeString(secrets.resolve("users"), Users.tokenLine("shop", secret));
    ensemble =
        EmbeddedEnsemble.builder()
            .servers(3)
            .tls(true)
            .setting("auth.users.file", users.toString())
            .setting("auth.required", "on")
            .setting("auth.open.root", "on")
            .start();
    // Without a certificate of its own, an instance depends on its token.
    authority = ensemble.certificate("CN=unused").resolve("ca.crt");
    database.setJdbcUrl(postgres.url());
    database.setUsername(PostgresServer.USER);
    Files.createDirectories(LOGS);
    ports.forEach(this::start);
    Runtime.getRuntime().addShutdownHook(new Thread(this::close));
  }

  /** Returns the arguments that connect an application to the servers. */
  List<String> connection() {
    return List.of(
        "--quorate.connect=" + ensemble.connectString(),
        "--quorate.tls=" + authority,
        "--quorate.token-file=" + token);
  }

  private synchronized void start(int port) {
    if (closed) {
      return;
    }
    ProcessBuilder java =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx128m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
            Shop.class.getName(),
            "--server.port=" + port,
            "--spring.datasource.url=" + postgres.url() + "?ApplicationName=" + port,
            "--spring.datasource.username=" + PostgresServer.USER,
            "--server.address=127.0.0.1",
            "--quorate.session-timeout=3s",
            "--logging.level.root=INFO");
    java.command().addAll(connection());
    java.command().addAll(arguments);
    java.redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(LOGS.resolve(port + ".log").toFile()));
    try {
      Process instance = java.start();
      instances.put(port, instance);
      instance.onExit().thenRun(() -> start(port));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void awaitInstances() {
    for (int port : ports) {
      ensemble.await(
          "instance " + port + ", see " + LOGS.toAbsolutePath(),
          Duration.ofMinutes(3),
          () -> isDone(HTTP.get().uri(uri(port) + "/actuator/health/readiness")));
    }
  }

  /** Repeats the order at one instance after the other, until it is charged or the shop closes. */
  void order(Order order) {
    boolean charged = false;
    while (!charged && !closed) {
      charged =
          isDone(
              HTTP.put()
                  .uri(
                      uri(ports.get(turn.getAndIncrement() % ports.size()))
                          + "/orders/{id}?customer={customer}&price={price}",
                      order.id(),
                      order.customer(),
                      order.price()));
    }
  }

  static String uri(int port) {
    return "http://127.0.0.1:" + port;
  }

  private static boolean isDone(RestClient.RequestHeadersSpec<?> request) {
    try {
      request.retrieve().toBodilessEntity();
      return true;
    } catch (RestClientException e) {
      return false;
    }
  }

  /** Shuts an instance down gracefully, and waits until its successor is ready. */
  void restart(int port) {
    Process old = instances.get(port);
    old.destroy();
    old.onExit().join();
    awaitInstances();
  }

  /** Sends a signal: KILL, STOP or CONT. */
  void signal(String signal, int port) throws IOException, InterruptedException {
    new ProcessBuilder("kill", "-" + signal, "" + instances.get(port).pid()).start().waitFor();
  }

  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      instances.values().forEach(Process::destroyForcibly);
      ensemble.close();
      database.close();
      postgres.close();
    }
  }
}
