package io.quorate.samples.clients;

import static io.quorate.samples.clients.LockUser.CACHED_LOCK;
import static io.quorate.samples.clients.LockUser.CURATOR_LATCH;
import static io.quorate.samples.clients.LockUser.GO;
import static io.quorate.samples.clients.LockUser.KAZOO_READER;
import static io.quorate.samples.clients.LockUser.LOCK;
import static io.quorate.samples.clients.LockUser.OURS;
import static io.quorate.samples.clients.LockUser.READER;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.LockRequest;
import io.quorate.recipes.lock.internal.Break;
import io.quorate.recipes.lock.internal.GrantedRequest;
import io.quorate.server.embedded.EmbeddedEnsemble;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryNTimes;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Each lock and election of Quorate meets each one of every library on one path, in both orders.
 * This checks the table in docs/recipes/other-libraries.md.
 *
 * <p>The libraries do not agree on names: https://github.com/python-zk/kazoo/pull/599. Go fails on
 * a name that it cannot parse: https://github.com/samuel/go-zookeeper/issues/64.
 */
@Tag("programs")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MixedLocksTest {
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<LockUser.Clients> parties = new ArrayList<>();
  private EmbeddedEnsemble ensemble;

  /** What a request does while another one holds the lock. */
  private enum Outcome {
    WAITS,
    SHARES,
    /** It holds the lock as well, and Quorate warns. */
    IGNORES,
    /** It reports an error, and Quorate warns. */
    FAILS
  }

  @BeforeAll
  void start() {
    ensemble = EmbeddedEnsemble.builder().servers(1).setting("zookeeper.words", "wchc").start();
    String script = Path.of("src", "test", "resources", "clients", "kazoo_locks.py").toString();
    for (String name : List.of("first", "second")) {
      CuratorFramework curator =
          CuratorFrameworkFactory.newClient(ensemble.connectString(), new RetryNTimes(200, 50));
      curator.start();
      Program kazoo = new Program(List.of("/usr/bin/python3", script, ensemble.connectString()));
      parties.add(new LockUser.Clients(Quorate.on(ensemble.client(name)), curator, kazoo));
    }
  }

  @AfterAll
  void stop() {
    threads.shutdownNow();
    for (LockUser.Clients party : parties) {
      party.kazoo().close();
      party.curator().close();
      party.quorate().client().close();
    }
    ensemble.close();
  }

  static Stream<Arguments> pairs() {
    return Stream.of(LockUser.values())
        .flatMap(
            first ->
                Stream.of(LockUser.values())
                    .filter(second -> OURS.contains(first) || OURS.contains(second))
                    .map(second -> Arguments.of(first, second, expected(first, second))));
  }

  private static Outcome expected(LockUser holder, LockUser next) {
    if (holder.reads() && next.reads()) {
      // kazoo's Lock and ReadLock wait for the same names, and the former has to wait.
      return holder == READER && next == KAZOO_READER ? Outcome.WAITS : Outcome.SHARES;
    }
    boolean isLock = holder == LOCK || holder == CACHED_LOCK;
    if (next == GO && !isLock) {
      return Outcome.FAILS;
    }
    return next == CURATOR_LATCH && isLock ? Outcome.IGNORES : Outcome.WAITS;
  }

  @ParameterizedTest(name = "{0} holds, {1} {2}")
  @MethodSource("pairs")
  void secondRequest_waitsOrIsReported(LockUser first, LockUser second, Outcome expected)
      throws Exception {
    String path = "/" + first + "+" + second;
    Quorate observer = parties.get(0).quorate();
    Use holder = new Use(first, parties.get(0), path);
    Use next = null;
    List<LockRequest> seen;
    try {
      holder.granted.get(60, SECONDS);
      String held = path + "/";
      List<String> names = observer.client().children(path).names();
      Use started = next = new Use(second, parties.get(1), path);
      ensemble.await(
          "a decision of " + second,
          () -> started.granted.isDone() || started.done.isDone() || waits(held, names));

      boolean holdsToo = expected == Outcome.SHARES || expected == Outcome.IGNORES;
      assertThat(next.granted.isDone()).as("both hold it").isEqualTo(holdsToo);
      assertThat(next.done.isDone()).as("it fails").isEqualTo(expected == Outcome.FAILS);
      seen = observer.requests(path);
      assertThat(seen).extracting(LockRequest::granted).containsExactly(true, holdsToo);
    } finally {
      holder.release();
      if (next != null && !next.done.isDone()) {
        next.release();
      }
    }
    boolean isSafe =
        Stream.of(expected(first, newest(second)), expected(second, newest(first)))
            .allMatch(each -> each == Outcome.WAITS || each == Outcome.SHARES);
    assertThat(seen.stream().allMatch(each -> each.warning().isEmpty()))
        .as("%s", seen)
        .isEqualTo(isSafe && first != KAZOO_READER && second != KAZOO_READER); // it can deadlock
  }

  static Stream<Arguments> waitingLibraries() {
    return Stream.of(LockUser.values())
        .filter(user -> !OURS.contains(user))
        .map(user -> Arguments.of(user == CURATOR_LATCH ? READER : LOCK, user));
  }

  @ParameterizedTest(name = "{0} is broken, {1} waits")
  @MethodSource("waitingLibraries")
  void waiterOfABrokenLock_waitsForThePlaceholder(LockUser first, LockUser second)
      throws Exception {
    String path = "/broken+" + second;
    QuorateClient operator = parties.get(0).quorate().client();
    Use holder = new Use(first, parties.get(0), path);
    holder.granted.get(60, SECONDS);
    List<String> names = operator.children(path).names();
    Use next = new Use(second, parties.get(1), path);
    ensemble.await("the waiter", () -> waits(path + "/", names));
    Break action = new Break(operator, path);

    operator.join(action.safely(operator.join(GrantedRequest.all(operator, path)).get(0)));

    ensemble.await(
        "a decision", () -> next.granted.isDone() || waits(path + "/", List.of("~broken.")));
    assertThat(next.granted).isNotDone();
    holder.release();
    operator.join(action.unsafely(null));
    next.granted.get(60, SECONDS);
    next.release();
  }

  /** The names do not show the version of go-zookeeper, so the warnings assume the newest one. */
  private static LockUser newest(LockUser user) {
    return user == LockUser.GO_1_0_2 ? GO : user;
  }

  /** Whether the second party watches one of the holder's znodes. */
  private boolean waits(String directory, List<String> holders) {
    URI server = URI.create("tcp://" + ensemble.connectString());
    String ownSession = "0x" + Long.toHexString(parties.get(0).quorate().client().sessionId());
    try (Socket socket = new Socket(server.getHost(), server.getPort())) {
      socket.getOutputStream().write("wchc".getBytes(UTF_8));
      String bySession = new String(socket.getInputStream().readAllBytes(), UTF_8);
      return Stream.of(bySession.split("\n(?=0x)"))
          .filter(watches -> !watches.startsWith(ownSession + "\n"))
          .anyMatch(watches -> holders.stream().anyMatch(it -> watches.contains(directory + it)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A request in the background, which holds the lock until the test releases it. */
  private final class Use {
    private final CompletableFuture<Boolean> granted = new CompletableFuture<>();
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();
    private final Future<?> done;

    Use(LockUser user, LockUser.Clients clients, String path) {
      LockUser.Job job =
          () -> {
            granted.complete(true);
            released.get();
          };
      done =
          threads.submit(
              () -> {
                user.run(clients, path, job);
                return null;
              });
    }

    /** Waits for the grant first, if that is necessary. */
    void release() throws Exception {
      released.complete(true);
      done.get(60, SECONDS);
    }
  }
}
