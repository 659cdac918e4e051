package billing;

import io.quorate.Quorate;
import io.quorate.recipes.Codec;
import io.quorate.recipes.Grant;
import io.quorate.recipes.config.Config;
import io.quorate.recipes.config.Secrets;
import io.quorate.recipes.discovery.Discovery;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.jdbc.FencedTransactions;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;

/** Uses the recipes of the README, and each library that they need. */
public final class Main {
  private static final Duration WAIT = Duration.ofSeconds(60);

  record Limits(int max) {}

  public static void main(String[] arguments) throws Exception {
    try (Quorate quorate = Quorate.connect(arguments[0])) {
      try (Grant grant = quorate.lock("/locks/invoice-7").acquire(WAIT)) {
        System.out.println("locked " + grant.isHeld());
      }

      CompletableFuture<String> elected = new CompletableFuture<>();
      quorate.leader("/leaders/export").onElected(term -> elected.complete("elected")).start();
      System.out.println(elected.get());

      Config<Limits> limits = quorate.config("/config/billing/limits", Limits.class).start();
      CompletableFuture<Limits> changed = new CompletableFuture<>();
      limits.onChange(changed::complete);
      limits.set(new Limits(200));
      System.out.println(changed.get());
      byte[] yaml = "pool:\n  size: 3\n".getBytes(StandardCharsets.UTF_8);
      var rollout = quorate.releases("/config/billing").draft().put("pool.yml", yaml).rollout();
      System.out.println("released " + rollout.start().await().succeeded());
      System.out.println("cached " + cached(quorate));

      quorate.register("billing", Instance.at("10.0.0.7", 8080)).start().await(WAIT);
      Discovery billing = quorate.discover("billing").start();
      billing.await(WAIT);
      String uri = billing.call(instance -> instance.uri().toString());
      System.out.println(uri);
    }
    System.out.println("key " + !Secrets.newKey().publicKey().isEmpty());
    try {
      Secrets.read(List.of()).withConfigServerKey(Map.of("encrypt.key", "secret")::get);
    } catch (IllegalStateException e) {
      System.out.println(e.getMessage());
    }
  }

  private static String cached(Quorate quorate) throws InterruptedException {
    quorate.client().create("/flag", Codec.TEXT.encode("on"));
    try (var cache = quorate.treeCache("/flag").start()) {
      cache.await(WAIT);
      return new String(cache.get("/flag").orElseThrow().data(), StandardCharsets.UTF_8);
    }
  }

  /** Compiles only if the module passes on {@code java.sql}. */
  static void fenced(DataSource dataSource, Grant grant) throws Exception {
    FencedTransactions.on(dataSource).run(grant, connection -> connection.getSchema());
  }
}
