package io.quorate.samples.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.recipes.Grant;
import io.quorate.recipes.discovery.Discovery;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Registration;
import io.quorate.recipes.lock.DistributedLock;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.security.Users;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.StandardLockInternalsDriver;
import org.apache.curator.retry.RetryNTimes;
import org.apache.curator.x.discovery.ServiceDiscovery;
import org.apache.curator.x.discovery.ServiceDiscoveryBuilder;
import org.apache.curator.x.discovery.ServiceInstance;
import org.apache.curator.x.discovery.ServiceProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An application for ZooKeeper only has to change the address. Each client does a job with three
 * servers, while the leader is killed.
 *
 * <p>kazoo and the shell of the C client are Debian's packages {@code python3-kazoo} and {@code
 * zookeeper-bin}.
 */
class OtherClientsTest {
  private static final int TIMEOUT_MILLIS = 5_000;
  private static final int ROUNDS = 15;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static EmbeddedEnsemble ensemble;

  @BeforeAll
  static void start() {
    ensemble = EmbeddedEnsemble.start(3);
  }

  @AfterAll
  static void stop() {
    ensemble.close();
  }

  private static Program kazoo(EmbeddedEnsemble servers, String... arguments) {
    List<String> command =
        Stream.concat(
                Stream.of(
                    "/usr/bin/python3",
                    Path.of("src", "test", "resources", "clients", "kazoo_client.py").toString(),
                    servers.connectString()),
                Stream.of(arguments))
            .toList();
    return new Program(command);
  }

  /** Kills the leader, and brings it back at the end. */
  private static <T> T withoutTheLeader(Callable<T> job) throws Exception {
    int killed = ensemble.killLeader();
    try {
      return job.call();
    } finally {
      ensemble.restart(killed);
      ensemble.awaitServing();
    }
  }

  @Test
  @Tag("programs")
  void kazoo_keepsItsSessionItsLockAndItsWatches() throws Exception {
    try (Program program = kazoo(ensemble, "job")) {
      program.awaitLine("READY");

      withoutTheLeader(
          () -> {
            program.tell("go on");
            return program.awaitLine("DONE");
          });
    }
  }

  @Test
  @Tag("programs")
  void kazoo_doesTheSameWithACertificateAndSasl(@TempDir Path directory) throws Exception {
    try (EmbeddedEnsemble secure = SecureEnsemble.start(directory);
        Program program =
            kazoo(
                secure,
                "job",
                secure.certificate("CN=kazoo").toString(),
                SecureEnsemble.USER,
                SecureEnsemble.PASSWORD)) {
      program.awaitLine("READY");
      secure.killLeader();
      program.tell("go on");
      program.awaitLine("DONE");
    }
  }

  @Test
  @Tag("programs")
  void kazoo_logsInWithTheUsersFile(@TempDir Path directory) throws Exception {
    List<String> lines =
        List.of(Users.passwordLine("ann", "right", 10), Users.tokenLine("job", "t0ken"));
    String script = Path.of("src", "test", "resources", "clients", "kazoo_login.py").toString();
    try (EmbeddedEnsemble secure =
            EmbeddedEnsemble.builder()
                .servers(1)
                .setting(
                    "auth.users.file", Files.write(directory.resolve("users"), lines).toString())
                .setting("auth.required", "on")
                .setting("auth.open.root", "on")
                .start();
        Program python = new Program(List.of("/usr/bin/python3", script, secure.connectString()))) {
      assertLogin(python, "digest ann:right", "['ann']");
      assertLogin(python, "digest job:t0ken", "['job']");
      assertLogin(python, "password ann:right", "['ann']");
      assertLogin(python, "token t0ken", "['job']");
      assertLogin(python, "digest ann:wrong", "AUTH_FAILED");
      assertLogin(python, "token wrong", "AUTH_FAILED");
      assertLogin(python, "sasl ann:right", "AUTH_FAILED");
    }
  }

  private static void assertLogin(Program python, String login, String result) throws Exception {
    python.tell(login);
    assertThat(python.awaitLine("RESULT")).as(login).endsWith("RESULT " + result);
  }

  @Test
  @Tag("programs")
  void shellOfTheCClient_goesOn() throws Exception {
    String shell = "/usr/lib/zookeeper/bin/cli_mt";
    try (Program program = new Program(List.of(shell, "-h", ensemble.connectString()));
        QuorateClient ours = ensemble.client("ours")) {
      program.awaitLine("CONNECTED_STATE");
      program.tell("create /from-c");
      program.awaitLine("rc = 0");
      ours.sync(); // the two clients may use different servers
      assertThat(ours.exists("/from-c")).isPresent();

      withoutTheLeader(
          () -> {
            ours.set("/from-c", "ours".getBytes(UTF_8));
            program.tell("sync /from-c");
            program.awaitLine("rc = 0");
            program.tell("get /from-c");
            return program.awaitLine("ours");
          });
    }
  }

  private static CuratorFramework curator() throws InterruptedException {
    CuratorFramework curator =
        CuratorFrameworkFactory.newClient(
            ensemble.connectString(), TIMEOUT_MILLIS, TIMEOUT_MILLIS, new RetryNTimes(200, 50));
    curator.start();
    assertThat(curator.blockUntilConnected(10, TimeUnit.SECONDS)).isTrue();
    return curator;
  }

  @Test
  void curatorsDiscovery_findsWhoRegistersWithoutTheLeader() throws Exception {
    try (CuratorFramework curator = curator();
        ServiceDiscovery<Void> discovery =
            ServiceDiscoveryBuilder.builder(Void.class).client(curator).basePath("/pay").build();
        ServiceProvider<Void> provider =
            discovery.serviceProviderBuilder().serviceName("card").build()) {
      discovery.start();
      provider.start();
      discovery.registerService(instance("10.0.0.1"));
      ensemble.await("the first", () -> found(provider).equals(Set.of("10.0.0.1")));

      withoutTheLeader(
          () -> {
            discovery.registerService(instance("10.0.0.2"));
            ensemble.await("both", () -> found(provider).equals(Set.of("10.0.0.1", "10.0.0.2")));
            return null;
          });
    }
  }

  @Test
  void curatorsDiscoveryAndOurs_findEachOthersInstances() throws Exception {
    try (QuorateClient client = ensemble.client("ours");
        Registration ours =
            Quorate.on(client)
                .register("card", Instance.at("10.0.0.1", 8080).scheme("https"))
                .start();
        Discovery seenByUs = Quorate.on(client).discover("card").start();
        CuratorFramework curator = curator();
        ServiceDiscovery<Void> theirs =
            ServiceDiscoveryBuilder.builder(Void.class)
                .client(curator)
                .basePath("/services")
                .build();
        ServiceProvider<Void> seenByThem =
            theirs.serviceProviderBuilder().serviceName("card").build()) {
      ours.await(TIMEOUT);
      seenByUs.await(TIMEOUT);
      theirs.start();
      seenByThem.start();
      theirs.registerService(instance("10.0.0.2"));

      ensemble.await(
          "two instances on both sides",
          () -> found(seenByThem).size() == 2 && seenByUs.instances().list().size() == 2);
      assertThat(seenByUs.instances().list())
          .extracting(Instance::uri)
          .containsExactlyInAnyOrder(
              URI.create("https://10.0.0.1:8080"), URI.create("http://10.0.0.2:80"));
      ServiceInstance<Void> found = theirs.queryForInstance("card", ours.get().id());
      assertThat(found.getAddress()).isEqualTo("10.0.0.1");
      assertThat(found.getSslPort()).isEqualTo(8080);
      assertThat(found.buildUriSpec()).isEqualTo("https://10.0.0.1:8080");

      QuorateClient crashing = ensemble.client("crashing");
      Quorate.on(crashing).register("card", Instance.at("10.0.0.3", 80)).start().await(TIMEOUT);
      try (Subscription frozen = ensemble.freeze(crashing)) {
        ensemble.expireSession(crashing.sessionId());
        ensemble.await(
            "a missing one",
            () -> !seenByUs.instances().missing().isEmpty() && found(seenByThem).size() == 2);
        assertThat(theirs.queryForInstances("card"))
            .extracting(ServiceInstance::getAddress)
            .contains("10.0.0.1", "10.0.0.2");
      }
      crashing.close();

      ours.drainAsync().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      ensemble.await("a drained one", () -> found(seenByThem).equals(Set.of("10.0.0.2")));
    }
  }

  private static ServiceInstance<Void> instance(String address) throws Exception {
    return ServiceInstance.<Void>builder().name("card").address(address).port(80).build();
  }

  private static Set<String> found(ServiceProvider<Void> provider) {
    try {
      return provider.getAllInstances().stream()
          .map(ServiceInstance::getAddress)
          .collect(Collectors.toSet());
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * Curator and kazoo need options to wait for each other. {@link MixedLocksTest} has the defaults.
   */
  private static final class AnyPlace extends StandardLockInternalsDriver {
    @Override
    public String fixForSorting(String name, String lockName) {
      return name.substring(Math.max(0, name.length() - 10));
    }
  }

  @Test
  @Tag("programs")
  void mutexesOfCuratorKazooAndOurs_excludeEachOther(@TempDir Path directory) throws Exception {
    String path = "/mixed";
    Path inside = directory.resolve("inside");
    ExecutorService threads = Executors.newCachedThreadPool();
    try (Program python = kazoo(ensemble, "lock", path, directory.toString());
        CuratorFramework curator = curator();
        QuorateClient client = ensemble.client("ours")) {
      python.awaitLine("READY");
      Future<?> theirs =
          threads.submit(
              () -> {
                InterProcessMutex mutex = new InterProcessMutex(curator, path, new AnyPlace());
                for (int i = 0; i < ROUNDS; i++) {
                  assertThat(mutex.acquire(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
                  beAlone(inside, () -> curator.getChildren().forPath(path));
                  mutex.release();
                }
                return null;
              });
      Future<?> ours =
          threads.submit(
              () -> {
                DistributedLock lock = Quorate.on(client).lock(path);
                for (int i = 0; i < ROUNDS; i++) {
                  try (Grant grant = lock.acquire(TIMEOUT)) {
                    beAlone(inside, () -> client.children(path));
                    assertThat(grant.isHeld()).isTrue();
                  }
                }
                return null;
              });
      for (int i = 0; i < ROUNDS; i++) {
        python.tell("again");
      }
      for (int i = 0; i < ROUNDS; i++) {
        python.awaitLine("DONE");
      }
      theirs.get();
      ours.get();
    } finally {
      threads.shutdownNow();
    }
  }

  /** Fails if another client is in the critical section, and stays there for a few round trips. */
  private static void beAlone(Path inside, Callable<?> work) throws Exception {
    Files.createFile(inside);
    for (int i = 0; i < 5; i++) {
      work.call();
    }
    Files.delete(inside);
  }
}
