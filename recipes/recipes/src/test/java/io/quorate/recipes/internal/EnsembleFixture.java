package io.quorate.recipes.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateClientBuilder;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.lock.internal.RequestNames;
import io.quorate.server.embedded.EmbeddedEnsemble;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;

/** Provides three real servers for a test class, and a separate path and clients for each test. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class EnsembleFixture {
  public static final Duration LONG = Duration.ofSeconds(20);

  /** The session timeout of clients that should expire soon after they fall silent. */
  protected static final Duration SESSION = Duration.ofSeconds(1);

  /** The session timeout of all other clients. It is long enough for a busy machine. */
  public static final Duration STEADY_SESSION = Duration.ofSeconds(10);

  protected EmbeddedEnsemble ensemble;

  /** The path for the current test. It does not exist yet. */
  protected String path = "";

  private final List<QuorateClient> clients = new ArrayList<>();

  @BeforeAll
  void startEnsemble() {
    ensemble = EmbeddedEnsemble.start(3);
  }

  @AfterAll
  void stopEnsemble() {
    ensemble.close();
  }

  @BeforeEach
  void choosePath(TestInfo test) {
    path = "/" + test.getTestMethod().orElseThrow().getName() + "/value";
  }

  @AfterEach
  void restore() {
    repair();
    // Close them only now that they can reach a server, or each would wait for one.
    closeClients();
  }

  /** Undoes the test's faults, and waits until all servers serve. */
  protected void repair() {
    for (int id : ensemble.ids()) {
      if (!ensemble.isRunning(id)) {
        ensemble.restart(id);
      }
    }
    ensemble.heal();
    ensemble.awaitServing();
  }

  /** Closes the clients of the current test. */
  protected void closeClients() {
    clients.forEach(QuorateClient::close);
    clients.clear();
  }

  /** A client whose server has everything that was written before this call. */
  protected QuorateClient client(String name) {
    return client(ensemble.clientBuilder(name));
  }

  /** As {@link #client(String)}, with further settings. */
  protected QuorateClient client(QuorateClientBuilder builder) {
    QuorateClient client = kept(ensemble.client(builder.sessionTimeout(STEADY_SESSION)));
    get(client.syncAsync());
    return client;
  }

  /** A client whose session ends after a second without contact, also when the machine stalls. */
  protected QuorateClient mortal(String name) {
    return kept(ensemble.client(ensemble.clientBuilder(name).sessionTimeout(SESSION)));
  }

  /** As {@link #client(String)}, for a client that knows one server only. */
  protected QuorateClient clientOf(int server, String name) {
    return client(QuorateClient.builder(ensemble.connectString(server)).clientName(name));
  }

  /** As {@link #mortal}, for a client that knows one server only. */
  protected QuorateClient mortalOf(int server, String name) {
    return kept(
        ensemble.client(
            QuorateClient.builder(ensemble.connectString(server))
                .clientName(name)
                .sessionTimeout(SESSION)));
  }

  /** Closes a client in the background, because it has no server and would block. */
  public static void closeBeside(QuorateClient lonely) {
    Thread closing = new Thread(lonely::close, "close " + lonely.clientName());
    closing.setDaemon(true);
    closing.start();
  }

  /** Registers the client to be closed after the test. */
  protected QuorateClient kept(QuorateClient client) {
    clients.add(client);
    return client;
  }

  /** Leaves out the aliases of requests from a list of names or paths. */
  protected static List<String> withoutAliases(List<String> znodes) {
    return znodes.stream()
        .filter(each -> !RequestNames.isAlias(each.substring(each.lastIndexOf('/') + 1)))
        .toList();
  }

  protected static <T> T take(BlockingQueue<T> queue) throws InterruptedException {
    T taken = queue.poll(LONG.toMillis(), TimeUnit.MILLISECONDS);
    assertThat(taken).as("within " + LONG).isNotNull();
    return taken;
  }

  /**
   * Returns the future's result within {@link #LONG}, or throws its failure. Tests use this instead
   * of {@code join}, which would hang forever if the product were broken.
   */
  public static <T> T get(CompletableFuture<T> future) {
    try {
      return future.get(LONG.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RuntimeException failure) {
        throw failure;
      }
      throw new IllegalStateException(e.getCause());
    } catch (TimeoutException e) {
      throw new AssertionError("not within " + LONG, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for " + future, e);
    }
  }

  /**
   * Repeats a measurement until it has the expected result, at most ten times. Other things disturb
   * it now and then: an election, for example, adds entries to the log.
   */
  protected static <T> void assertMeasured(T expected, Callable<T> measurement) throws Exception {
    T measured = measurement.call();
    for (int i = 1; i < 10 && !measured.equals(expected); i++) {
      measured = measurement.call();
    }
    assertThat(measured).isEqualTo(expected);
  }

  /** Waits for something that another client has, at most the given time. */
  protected interface Acquisition {
    Object within(Duration timeout) throws InterruptedException;
  }

  /**
   * Returns the timeout of an acquisition whose message contains the text. On a busy machine, a
   * short wait can end before the client knows the reason, so this retries with longer waits.
   */
  protected static WaitTimeoutException timeout(String text, Acquisition acquisition)
      throws InterruptedException {
    Duration timeout = Duration.ofMillis(200);
    while (true) {
      try {
        throw new AssertionError("did not wait for " + acquisition.within(timeout));
      } catch (WaitTimeoutException e) {
        if (e.getMessage().contains(text)) {
          return e;
        }
        assertThat(timeout).as(e.getMessage()).isLessThan(LONG);
        timeout = timeout.multipliedBy(4);
      }
    }
  }

  protected void await(String what, Callable<Boolean> condition) {
    ensemble.await(
        what,
        () -> {
          try {
            return condition.call();
          } catch (Exception e) {
            throw new IllegalStateException(e);
          }
        });
  }
}
