package io.quorate.server.cli.demo;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.Codec;
import io.quorate.recipes.Grant;
import io.quorate.recipes.Json;
import io.quorate.recipes.config.Config;
import io.quorate.recipes.config.ConfigBindException;
import io.quorate.recipes.config.Releases;
import io.quorate.recipes.config.Stages;
import io.quorate.recipes.config.internal.format.ConfigZnodes;
import io.quorate.recipes.discovery.Health;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Registration;
import io.quorate.recipes.leader.LeaderLatch;
import io.quorate.recipes.queue.WorkQueue;
import io.quorate.server.cli.io.CliContext;
import java.io.IOException;
import java.io.PrintStream;
import java.io.StringReader;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The applications of {@code quorate demo}. Each has a thread and a client of its own, and starts
 * again after it has failed.
 */
final class DemoShop implements AutoCloseable {
  private static final int BILLING_ROUNDS_MIN = 10;
  private static final int LEAKED_SESSIONS_MAX = 12;
  private static final int CATALOGS = 6;
  private static final int POOL_NEEDED = 5;
  private static final String RETIRED_URL = "https://customer-0.example/old-orders";
  private static final String POOL = "/config/try-a-rollout.properties";
  private static final String POOL_TEXT =
      """
      # Change the last line, and choose "Review and publish".
      #   pool-size=ten   is a typo. The processes refuse it.
      #   pool-size=1     is harmful. It is withdrawn after one process.
      #   pool-size=20    is good. It reaches all processes in three stages.
      pool-size=10
      """;

  static final String HINT =
      "In the console, open Configuration and "
          + ZnodePath.name(POOL)
          + ".\nPublish a typo (pool-size=ten), a harmful value (1) and a good one (20).";

  private final String servers;
  private final PrintStream out;
  private final CliContext context;
  private final ExecutorService threads = Executors.newCachedThreadPool();

  /** The configuration of the shop. */
  public record Checkout(
      int itemsMax, int timeoutMillis, boolean expressDelivery, String currency) {}

  /** An item of the queue of the shop. */
  public record Webhook(String url, int order) {}

  /** Runs one instance of the application. It returns when the application fails. */
  private interface Application {
    void run(Quorate quorate, String name) throws InterruptedException;
  }

  /**
   * @param out gets the failures that belong to the story of the shop
   */
  DemoShop(String servers, PrintStream out, CliContext context) {
    this.servers = servers;
    this.out = out;
    this.context = context;
  }

  void start() {
    keepRunning("deploy-tool", this::configure);
    keepRunning("storefront", this::serveStorefront);
    keepRunning("nightly-export", this::export);
    keepRunning("legacy-report", this::leakSessions);
    for (int i = 1; i <= 3; i++) {
      keepRunning("billing on node" + i, this::bill);
      keepRunning("payments on node" + i, this::servePayments);
    }
    for (int i = 1; i <= CATALOGS; i++) {
      keepRunning("catalog on node" + i, this::serveCatalog);
    }
    keepRunning("webhooks on node1", this::sendWebhooks);
    keepRunning("packer on node1", this::pack);
    keepRunning("packer on node2", this::pack);
  }

  private void keepRunning(String name, Application application) {
    threads.execute(
        () -> {
          try {
            while (true) {
              try (Quorate quorate = connect(name)) {
                application.run(quorate, name);
              } catch (QuorateException e) {
                tell(name + " starts again after an error: " + e.getMessage());
              }
              pause(3, 6);
            }
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the demo ends
          } catch (RuntimeException e) {
            e.printStackTrace(out);
            if (!threads.isShutdown()) {
              context.err().println("The application " + name + " of the shop has ended: " + e);
            }
          }
        });
  }

  private Quorate connect(String name) {
    return Quorate.on(QuorateClient.builder(servers).clientName(name).build());
  }

  // ---- the applications

  private void configure(Quorate quorate, String name) throws InterruptedException {
    Releases releases = quorate.releases(ConfigZnodes.DEFAULT_ROOT);
    if (releases.values().isEmpty()) { // real applications would read application.yml
      publishFiles(releases);
    }
    String pool = releases.keyOf(POOL);
    if (!releases.values().containsKey(pool)) {
      releases.draft().message("Add the catalog").put(pool, POOL_TEXT.getBytes(UTF_8)).publish();
      releases.setPolicy(pool, Stages.parse("1,50%").observe(Duration.ofSeconds(5)));
    }
    Config<Checkout> config = checkout(quorate);
    while (true) {
      config.set(new Checkout(20, (int) random(1, 10) * 500, oneIn(2), "EUR"));
      pause(40, 80);
    }
  }

  private static void publishFiles(Releases releases) throws InterruptedException {
    String storefront =
        """
        server.port: 8080
        shop:
          currency: USD
          payment-methods: [card, invoice, voucher]
        ---
        spring.config.activate.on-profile: prod & eu
        shop:
          currency: EUR
          payment-methods: [card, sepa]
        """;
    releases
        .draft()
        .message("Import the configuration of the shop")
        .put("application.yml", "db:\n  pool-size: 5\nlogging.level.root: info\n".getBytes(UTF_8))
        .put("application-prod.yml", "logging.level.root: warn\n".getBytes(UTF_8))
        .put("billing.properties", "invoice.due-days=30\n".getBytes(UTF_8))
        .put("storefront.yml", storefront.getBytes(UTF_8))
        .publish();

    releases
        .draft()
        .message("Give the storefront its own database")
        .put("storefront-prod.yml", "db:\n  pool-size: 40\n".getBytes(UTF_8))
        .publish();
    releases
        .draft()
        .message("Invoices are due after two weeks")
        .put("billing.properties", "invoice.due-days=14\n".getBytes(UTF_8))
        .publish();
  }

  private static Config<Checkout> checkout(Quorate quorate) {
    return quorate.config("/config/checkout", Json.of(Checkout.class));
  }

  private void serveCatalog(Quorate quorate, String name) throws InterruptedException {
    quorate.identify("catalog", Map.of());
    AtomicInteger size = new AtomicInteger(POOL_NEEDED);
    quorate.health(
        () ->
            CompletableFuture.completedFuture(
                size.get() < POOL_NEEDED ? Map.of("db", "no connection available") : Map.of()));
    quorate
        .config(POOL, Codec.TEXT)
        .initially(POOL_TEXT)
        .validate(DemoShop::poolSize)
        .onChange(text -> size.set(poolSize(text)))
        .start();
    new CountDownLatch(1).await(); // until the demo ends
  }

  private static int poolSize(String text) {
    Properties properties = new Properties();
    try {
      properties.load(new StringReader(text));
      return Integer.parseInt(properties.getProperty("pool-size", "").strip());
    } catch (IOException | NumberFormatException e) {
      throw new ConfigBindException(
          "pool-size", "a number", properties.getProperty("pool-size", ""), e);
    }
  }

  private void serveStorefront(Quorate quorate, String name) throws InterruptedException {
    var unusedConfig = checkout(quorate).initially(new Checkout(20, 3000, true, "EUR")).start();
    var unusedDiscovery = quorate.discover("payments").start();
    new CountDownLatch(1).await(); // until the demo ends
  }

  private void pack(Quorate quorate, String name) throws InterruptedException {
    while (true) {
      try (Grant stock = quorate.lock("/locks/stock").acquire()) {
        pause(0.3, 1.2);
      }
      pause(0.2, 2);
    }
  }

  private void sendWebhooks(Quorate quorate, String name) throws InterruptedException {
    WorkQueue<Webhook> hooks =
        quorate
            .queue("/queues/webhooks", Webhook.class)
            .maxAttempts(2)
            .backoff(Duration.ofMillis(200), Duration.ofSeconds(1));
    hooks.consumer(threads, item -> send(item.value())).concurrency(2).start();
    WorkQueue<Webhook> retired = hooks.withKey("customer-0");
    retired.withId("order-1").put(new Webhook(RETIRED_URL, 1));
    retired.put(new Webhook("https://customer-0.example/orders", 2));
    for (int order = 3; ; order++) {
      String customer = "customer-" + random(1, 5);
      hooks.withKey(customer).put(new Webhook("https://" + customer + ".example/orders", order));
      pause(0.3, 1.5);
    }
  }

  private static void send(Webhook hook) throws IOException, InterruptedException {
    pause(0.1, 0.6);
    if (hook.url().equals(RETIRED_URL)) {
      throw new IOException(hook.url() + " answers 410 Gone");
    }
  }

  private void bill(Quorate quorate, String name) throws InterruptedException {
    LeaderLatch election = quorate.leader("/leaders/billing", name).start();
    quorate
        .job("/jobs/revenue-report", Duration.ofSeconds(10), threads, run -> reportRevenue())
        .retries(1, Duration.ofSeconds(2))
        .start();
    for (int round = 0; round < BILLING_ROUNDS_MIN || !election.isLeader() || !oneIn(3); round++) {
      try (Grant prices = quorate.readWriteLock("/locks/prices").readLock().acquire()) {
        pause(1, 4);
      }
      try (Grant invoices = quorate.lock("/locks/invoices").acquire()) {
        pause(2, 5);
      }
    }
    tell(name + " fails, and another one becomes the leader");
  }

  private void reportRevenue() throws IOException, InterruptedException {
    pause(0.2, 3);
    if (oneIn(12)) {
      throw new IOException("the archive does not answer");
    }
  }

  private void export(Quorate quorate, String name) throws InterruptedException {
    while (true) {
      pause(10, 20);
      try (Grant invoices = quorate.lock("/locks/invoices").acquire()) {
        tell(name + " hangs while it holds /locks/invoices");
        pause(25, 45);
      }
      try (Grant prices = quorate.readWriteLock("/locks/prices").writeLock().acquire()) {
        pause(3, 6);
      }
      pause(20, 40);
    }
  }

  private void servePayments(Quorate quorate, String name) throws InterruptedException {
    String number = name.substring(name.length() - 1);
    Instance instance =
        Instance.at("10.0.0." + number, 8080).id("payments-" + number).zone("zone-" + number);
    Registration registration = quorate.register("payments", instance).start();
    pause(60, 180);
    registration.set(instance.health(Health.DEGRADED, "The bank answers slowly."));
    pause(20, 40);
    tell(name + " fails, and leaves the service payments");
  }

  /** A common mistake: a new client for each task, which is never closed. */
  private void leakSessions(Quorate quorate, String name) throws InterruptedException {
    List<Quorate> leaked = new ArrayList<>();
    try {
      while (leaked.size() < LEAKED_SESSIONS_MAX) {
        leaked.add(connect(name));
        pause(0.5, 1);
      }
      pause(120, 240);
    } finally {
      leaked.forEach(Quorate::close);
    }
  }

  // ---- time and chance

  private static void pause(double secondsMin, double secondsMax) throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep(random((long) (secondsMin * 1000), (long) (secondsMax * 1000)));
  }

  private static long random(long min, long max) {
    return ThreadLocalRandom.current().nextLong(min, max + 1);
  }

  private static boolean oneIn(int cases) {
    return random(1, cases) == 1;
  }

  private void tell(String event) {
    if (!threads.isShutdown()) {
      out.println(
          LocalTime.now(ZoneId.systemDefault()).withNano(0).format(DateTimeFormatter.ISO_LOCAL_TIME)
              + " "
              + event);
    }
  }

  @Override
  public void close() throws InterruptedException {
    threads.shutdownNow();
    // The leaked sessions close one after the other, which takes a while on a busy machine.
    // The servers stop afterwards, and get the last third of the time.
    threads.awaitTermination(context.stop().timeLeft().toMillis() * 2 / 3, TimeUnit.MILLISECONDS);
  }
}
