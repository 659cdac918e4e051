package io.quorate.recipes.soak;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.recipes.Codec;
import io.quorate.recipes.Grant;
import io.quorate.recipes.config.Config;
import io.quorate.recipes.discovery.Discovery;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.internal.Balancer;
import io.quorate.recipes.discovery.internal.Pick;
import io.quorate.server.transport.LiveHeap;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** The {@link Service} in Java. Its arguments are the servers, its certificate and its name. */
public final class JavaService {
  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final Duration TERM = Duration.ofSeconds(1);
  private static final int LEAKS = 50;

  private final Quorate quorate;
  private final Config<String> limit;
  private final Discovery billing;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final AtomicLong grants = new AtomicLong();
  private final AtomicLong terms = new AtomicLong();
  private final List<Object> leaked = new ArrayList<>();

  private JavaService(Quorate quorate, String name) throws InterruptedException {
    this.quorate = quorate;
    limit =
        quorate
            .config("/config/billing/limit", Codec.TEXT)
            .validate(Long::parseLong)
            .initially("0")
            .onChange(value -> {}) // A release needs a process that uses its value.
            .start();
    quorate.register("billing", Instance.at(name, 80)).start();
    billing = quorate.discover("billing").start();
    billing.await(Duration.ofMinutes(1));
    quorate
        .leader("/billing/leader", name)
        .whileLeading(
            threads,
            term -> {
              terms.incrementAndGet();
              LockSupport.parkNanos(TERM.toNanos());
            })
        .start();
    threads.execute(this::work);
  }

  public static void main(String[] args) throws IOException, InterruptedException {
    Thread.setDefaultUncaughtExceptionHandler(
        (thread, e) -> {
          e.printStackTrace();
          System.exit(1);
        });
    try (QuorateClient client =
            QuorateClient.builder(args[0]).tls(Path.of(args[1])).clientName(args[2]).build();
        Quorate quorate = Quorate.on(client)) {
      new JavaService(quorate, args[2]).obey();
    }
    System.exit(0);
  }

  private void work() {
    while (!threads.isShutdown()) {
      // All services compete for the key of the present second.
      for (Object key :
          List.of(
              quorate.client().clientName() + "-" + grants, System.currentTimeMillis() / 1000)) {
        try (Grant grant = quorate.lock("/billing/locks", key).acquire(Duration.ofSeconds(1));
            Pick pick = billing.unwrap(Balancer.class).pick()) {
          pick.answered(grants.incrementAndGet() % 10 == 0 ? 503 : 200);
        } catch (QuorateException e) {
          System.out.println(e);
        } catch (InterruptedException e) {
          return;
        }
        LockSupport.parkNanos(PAUSE.toNanos());
      }
    }
  }

  private void obey() throws IOException, InterruptedException {
    BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    while (!threads.isShutdown()) {
      switch (String.valueOf(commands.readLine())) {
        case "progress" ->
            System.out.println(
                "ANSWER "
                    + grants
                    + " "
                    + terms
                    + " "
                    + limit.get()
                    + " "
                    + billing.instances().preferred().size());
        case "heap" -> System.out.println("ANSWER " + LiveHeap.bytes());
        case "leak" -> leak();
        default -> threads.shutdownNow();
      }
    }
  }

  private void leak() throws IOException, InterruptedException {
    for (int i = 0; i < LEAKS; i++) {
      String path = "/billing/leak-" + leaked.size();
      byte[] data = new byte[30_000]; // eight rounds fit into the quota of the tenant
      quorate.client().create(path, data);
      quorate.client().create(path + "/child", null);
      leaked.addAll(List.of(data, SocketChannel.open(), quorate.client().watch(path, event -> {})));
      threads.execute(LockSupport::park);
    }
  }
}
