package io.quorate.recipes.queue;

import static io.quorate.recipes.queue.internal.QueueZnodes.CLAIMS;
import static io.quorate.recipes.queue.internal.QueueZnodes.DEAD;
import static io.quorate.recipes.queue.internal.QueueZnodes.DELAYED;
import static io.quorate.recipes.queue.internal.QueueZnodes.FRONT;
import static io.quorate.recipes.queue.internal.QueueZnodes.INFLIGHT;
import static io.quorate.recipes.queue.internal.QueueZnodes.ITEM;
import static io.quorate.recipes.queue.internal.QueueZnodes.READY;
import static io.quorate.recipes.queue.internal.QueueZnodes.ROOM;
import static io.quorate.recipes.queue.internal.QueueZnodes.TIMERS;

import io.micrometer.core.instrument.Counter;
import io.quorate.client.CreateOptions;
import io.quorate.client.MultiResult;
import io.quorate.client.NoNodeException;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.data.CreateMode;
import io.quorate.recipes.internal.Backoff;
import io.quorate.recipes.internal.CurrentProblem;
import io.quorate.recipes.internal.Envelope;
import io.quorate.recipes.internal.Futures;
import io.quorate.recipes.internal.Parents;
import io.quorate.recipes.internal.RecipeMeters;
import io.quorate.recipes.internal.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the parts of one queue object share. Thread-safe. */
final class QueueCore {
  private static final Logger LOG = LoggerFactory.getLogger(QueueCore.class);

  private static final List<String> FOLDERS =
      List.of(READY, ROOM, INFLIGHT, CLAIMS, DELAYED, TIMERS, DEAD);

  private static final Duration PAUSE_MIN = Duration.ofMillis(50);
  private static final Duration PAUSE_MAX = Duration.ofSeconds(5);

  /** For requests whose futures the application gets. */
  final QuorateClient callers;

  /** The same client, whose futures complete on the serial executor. */
  final QuorateClient client;

  /** The same session without a request timeout: each write has an outcome. */
  final QuorateClient untimed;

  /** The state of the queue object is confined to it. It is the I/O thread. */
  final Executor executor;

  /** Runs the codec and the executor of the application, and completes its futures. */
  final Executor callbacks;

  final String root;
  final QueueSettings settings;
  final RecipeMeters meters;
  final RecipeMeters lineMeters;
  final Counter wakeUps;

  /** The ends of claims that this object has asked for, by the id of the item. */
  final Map<String, CompletableFuture<Void>> ends = new ConcurrentHashMap<>();

  /** By priority. */
  final List<Appender> appenders = new ArrayList<>();

  private final String idPrefix;
  private final AtomicLong ids = new AtomicLong();

  /** The newest failure, until an item is acknowledged. */
  final CurrentProblem problem;

  QueueCore(QuorateClient client, String root, QueueSettings settings) {
    this.callers = client;
    this.client = client.spi().onIoThread();
    this.untimed = this.client.spi().withoutRequestTimeout();
    this.executor = this.client.spi().executor();
    this.callbacks = client.spi().newSerialExecutor("a future of queue " + root);
    this.problem =
        new CurrentProblem(
            "queue " + root, client.spi().newCallbackExecutor("onProblem of queue " + root));
    this.root = root;
    this.settings = settings;
    this.meters = new RecipeMeters(client.spi().meters(), "queue");
    this.lineMeters = new RecipeMeters(client.spi().meters(), "queue-line");
    this.wakeUps =
        Counter.builder("quorate.recipes.queue.wakeups")
            .description("Times that an idle client read the queue after an event.")
            .register(client.spi().meters());
    this.idPrefix = String.format(Locale.ROOT, "%016x", client.spi().nextLong());
    for (int priority = 0; priority <= Envelope.PRIORITY_MAX; priority++) {
      appenders.add(new Appender(this, priority));
    }
  }

  String path(String... names) {
    return root + "/" + String.join("/", names);
  }

  String ready(int priority) {
    return path(READY, Integer.toString(priority));
  }

  /** Puts an item before all others of its priority. */
  Op toFront(Envelope item) {
    return Op.create(
        ready(item.priority()) + "/" + FRONT + "/" + ITEM,
        item.encode(),
        CreateMode.PERSISTENT_SEQUENTIAL);
  }

  /** Hides an item until the znode among the timers expires. */
  List<Op> toDelayed(Envelope item, Duration delay) {
    CreateOptions timer = CreateOptions.of(CreateMode.PERSISTENT).withExpiry(delay);
    return List.of(
        Op.create(path(DELAYED, item.id()), item.encode()),
        Op.create(path(TIMERS, item.id()), new byte[0], timer));
  }

  Op toDead(Envelope item) {
    return Op.create(path(DEAD, item.id()), item.encode());
  }

  /** Unique among all items. The ids of one queue object sort in the order of their creation. */
  String newId() {
    return idPrefix + String.format(Locale.ROOT, "%016x", ids.incrementAndGet());
  }

  long nanoTime() {
    return client.spi().nanoTime();
  }

  Subscription after(Duration delay, Runnable task) {
    return client.spi().schedule(delay, () -> executor.execute(task));
  }

  /** Pause before try {@code failures + 1}: exponential, capped, jittered by half. */
  Duration pause(int failures) {
    return Backoff.after(failures, PAUSE_MIN, PAUSE_MAX, client.spi()::nextLong);
  }

  /** Pause before the next delivery of an item. */
  Duration backoff(int attempts) {
    return Backoff.after(
        attempts - 1, settings.backoff, settings.maxBackoff, client.spi()::nextLong);
  }

  // ---- requests

  <R> R await(String what, Supplier<CompletableFuture<R>> request) throws InterruptedException {
    return Waits.forAnswer(client, what + " of queue " + root, request);
  }

  /** Creates missing folders. They are persistent, because their counters hold the item order. */
  CompletableFuture<@Nullable Void> ensureFolders(int priority) {
    List<String> folders = new ArrayList<>(List.of(root));
    FOLDERS.forEach(folder -> folders.add(path(folder)));
    folders.add(ready(priority));
    folders.add(ready(priority) + "/" + FRONT);
    return Parents.create(client, folders, new byte[0], CreateMode.PERSISTENT);
  }

  /** If a folder is missing, creates the folders and tries once more. */
  CompletableFuture<MultiResult> multi(QuorateClient with, int priority, List<Op> ops) {
    return Futures.recover(
        NoNodeException.class,
        with.multiAsync(ops),
        () -> ensureFolders(priority).thenCompose(done -> with.multiAsync(ops)));
  }

  // ---- what happened

  /**
   * Counts an item.
   *
   * @param outcome taken, conflict, acked, retried, dead, redelivered or due
   */
  void moved(String outcome) {
    Counter.builder("quorate.recipes.queue.moves")
        .description("Items moved by this client, by what became of them.")
        .tags("outcome", outcome)
        .register(client.spi().meters())
        .increment();
  }

  void acked() {
    moved("acked");
    problem.set(null);
  }

  void buried(Envelope dead) {
    moved("dead");
    LOG.warn("Queue {} moved item {} to the dead letters: {}", root, dead.id(), dead.reason());
  }

  /** Reports that the handler, the codec or the executor of the application has failed. */
  void applicationFailed(String what, Throwable failure) {
    problem.set(new ItemFailedException(what + ": " + failure, failure));
  }
}
