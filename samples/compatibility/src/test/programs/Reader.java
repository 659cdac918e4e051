// Each block of a page gets these imports.
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.quorate.*;
import io.quorate.client.*;
import io.quorate.data.*;
import io.quorate.grpc.*;
import io.quorate.recipes.*;
import io.quorate.recipes.cache.*;
import io.quorate.recipes.config.*;
import io.quorate.recipes.discovery.*;
import io.quorate.recipes.group.*;
import io.quorate.recipes.jdbc.*;
import io.quorate.recipes.job.*;
import io.quorate.recipes.leader.*;
import io.quorate.recipes.lock.*;
import io.quorate.server.embedded.*;
import io.quorate.shedlock.*;
import io.quorate.spring.*;
import io.quorate.spring.test.*;
import java.net.URI;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import net.javacrumbs.shedlock.core.LockProvider;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.transaction.annotation.Transactional;
import software.amazon.awssdk.core.sync.RequestBody;

/**
 * The variables and methods that the pages leave to their reader. Each block becomes a subclass.
 * This class may use only the names that the pages show.
 */
class Reader {
  /** Gets a text for each call of the reader's own code. */
  final BlockingQueue<String> calls = new LinkedBlockingQueue<>();

  String servers;
  Quorate quorate;
  QuorateClient client;
  Grant grant;
  javax.sql.DataSource dataSource;
  FencedTransactions transactions;

  final Executor executor = Executors.newCachedThreadPool();
  final org.slf4j.Logger log = org.slf4j.LoggerFactory.getLogger("reader");
  final io.micrometer.core.instrument.MeterRegistry registry =
      new io.micrometer.core.instrument.simple.SimpleMeterRegistry();
  final Reader exporter = this, pool = this, work = this, workers = this, billing = this;
  final Reader invoices = this;
  final byte[] v = {1}, data = {2};
  final Object invoice = 7, job = "job";

  // For the blocks that are only compiled.
  org.springframework.jdbc.core.JdbcTemplate jdbc;
  jakarta.persistence.EntityManager entityManager;
  redis.clients.jedis.UnifiedJedis redis;
  software.amazon.awssdk.services.s3.S3Client s3;
  String bucket;
  Map<String, Object> settings;
  ChannelCredentials credentials;

  record Limits(int max) {}

  /** Stands in for the class of Testcontainers. */
  static class GenericContainer<T> {
    GenericContainer(String image) {}
    GenericContainer<T> withExposedPorts(int port) { return this; }
    void start() {}
    String getHost() { return ""; }
    int getMappedPort(int port) { return port; }
  }

  /** Creates what the example expects to exist, in a namespace of its own. */
  void prepare(EmbeddedEnsemble ensemble, String namespace) throws Exception {
    QuorateClient root = Quorate.connect(ensemble.connectString()).client();
    String name = getClass().getName();
    // This example sets a namespace itself.
    boolean isAtTheRoot = name.equals("docs_api_md_6");
    root.create(isAtTheRoot ? "/shop" : namespace, v);
    servers = ensemble.connectString() + (isAtTheRoot ? "" : namespace);
    quorate = Quorate.connect(servers);
    client = quorate.client();
    for (String path : List.of("/invoices", "/invoices/7", "/config", "/jobs", "/jobs/7")) {
      client.create(path, null);
    }
    grant = quorate.lock("/locks/held").acquire(Duration.ofMinutes(1));
    dataSource =
        new org.springframework.jdbc.datasource.DriverManagerDataSource(
            "jdbc:h2:mem:" + name + ";DB_CLOSE_DELAY=-1");
    transactions = FencedTransactions.on(dataSource);
    switch (name) {
      case "README_md_5" -> quorate.config("/config/billing/limits", Limits.class).set(new Limits(7));
      case "docs_api_md_1" -> quorate.config("/config/limits", Limits.class).set(new Limits(7));
      case "docs_recipes_leader_md_4" -> quorate.leader("/leaders/billing").start();
      case "docs_recipes_discovery_md_2" ->
          quorate.register("pay", Instance.at("10.0.0.7", 8080)).start().await(Duration.ofMinutes(1));
      default -> {}
    }
  }

  void run() throws Exception {}

  void show(Object... anything) { calls.add("show"); }
  void charge(Connection connection, Object invoice) { calls.add("charge"); }
  void charge(String id) {}
  void markPaid(String invoice) {}
  String charge(URI uri) { calls.add("charge " + uri); return ""; }
  CompletableFuture<String> chargeAsync(URI uri) { calls.add("chargeAsync"); return CompletableFuture.completedFuture(""); }
  String send(URI uri) { calls.add("send " + uri); return ""; }
  void retryLater(Object invoice) { throw new AssertionError("The lock was busy or lost."); }
  void update(Connection connection, Object invoice) { calls.add("update"); }
  void update(jakarta.persistence.EntityManager entityManager, Object invoice) {}
  void writeInvoices(Connection connection, Instant day) {}
  void start(Grant term) { calls.add("start"); }
  void start(String shard, Grant item) { calls.add("start " + shard); }
  void stop() {}
  void stop(String shard) {}
  void cancel() {}
  void report(Grant term) { calls.add("report"); }
  void resize(int max) { calls.add("resize " + max); }
  boolean isOpen() { return true; }
  void check(boolean isValid) { if (!isValid) throw new IllegalArgumentException("invalid"); }
  void work(Grant grant) { calls.add("work"); }
  int compute() { calls.add("compute"); return 1; }
  CompletableFuture<Integer> computeAsync() { calls.add("computeAsync"); return CompletableFuture.completedFuture(1); }
  void write(long token) { calls.add("write"); }
  void print(Object job, long token) { calls.add("print"); }
  void readCatalog() { calls.add("readCatalog"); }
  void train() { calls.add("train"); }

  /**
   * Reads lines with the name of a class and the calls that it must cause, separated by commas.
   * Runs each class, and prints the result.
   */
  public static void main(String[] args) throws Exception {
    Scanner input = new Scanner(System.in);
    System.setIn(java.io.InputStream.nullInputStream());
    EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(1);
    for (int number = 0; input.hasNextLine(); number++) {
      List<String> words = List.of(input.nextLine().split(","));
      try {
        Class<?> type = Class.forName(words.get(0));
        if (Reader.class.isAssignableFrom(type)) {
          Reader example = (Reader) type.getDeclaredConstructor().newInstance();
          example.prepare(ensemble, "/example-" + number);
          example.run();
          example.await(new HashSet<>(words.subList(1, words.size())));
        } else {
          runTests(type);
        }
        System.out.println("Result: passed");
      } catch (Exception | AssertionError | LinkageError e) {
        e.printStackTrace(System.out);
        System.out.println("Result: failed");
      }
    }
    System.exit(0);
  }

  private void await(Set<String> expected) throws InterruptedException {
    while (!expected.isEmpty()) {
      String call = calls.poll(30, TimeUnit.SECONDS);
      if (call == null) {
        throw new AssertionError("Expected the calls " + expected);
      }
      expected.remove(call);
    }
  }

  private static void runTests(Class<?> type) {
    var results = new org.junit.platform.launcher.listeners.SummaryGeneratingListener();
    org.junit.platform.launcher.core.LauncherFactory.create()
        .execute(
            org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder.request()
                .selectors(org.junit.platform.engine.discovery.DiscoverySelectors.selectClass(type))
                .build(),
            results);
    for (var failure : results.getSummary().getFailures()) {
      throw new AssertionError(failure.getException());
    }
    if (results.getSummary().getTestsSucceededCount() == 0) {
      throw new AssertionError("No test has run.");
    }
  }
}
