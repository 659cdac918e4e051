package io.quorate.recipes.queue.internal;

import io.quorate.client.NodeExistsException;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.data.CreateMode;
import io.quorate.recipes.internal.Setup;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.async.Waits;
import io.quorate.recipes.internal.attempts.AttemptPolicy;
import io.quorate.recipes.internal.znodes.Parents;
import io.quorate.recipes.internal.znodes.RecipePaths;
import io.quorate.recipes.internal.znodes.RemoteTree;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** What all views and consumers of one handle share. Thread-safe. */
public final class QueueCore {
  private static final int RESERVED_ZNODES = 4;

  /** A view on the I/O thread. */
  final QuorateClient io;

  /** The same without a request timeout, so that each write has a known outcome in its session. */
  final QuorateClient untimed;

  final Executor loop;
  final QueueLayout layout;
  final QueueMeters meters;

  private final QuorateClient client;
  private final Setup setup = new Setup();
  private final Set<CompletableFuture<Boolean>> cleanUps = ConcurrentHashMap.newKeySet();
  private final ItemProducer producer;
  private volatile QueueLimits limits = QueueLimits.DEFAULT;
  private volatile AttemptPolicy attempts = AttemptPolicy.DEFAULT;

  /**
   * @param full makes the exception for a put that exceeds a limit
   */
  public QueueCore(
      QuorateClient client, String root, BiFunction<String, Throwable, QuorateException> full) {
    this.client = client;
    io = client.spi().onIoThread();
    untimed = io.spi().withoutRequestTimeout();
    loop = io.spi().executor();
    layout = new QueueLayout(RecipePaths.valid(root, "a queue"));
    meters = client.spi().shared(QueueMeters.class, () -> new QueueMeters(client.spi().meters()));
    producer = new ItemProducer(this, full);
  }

  public QuorateClient client() {
    return client;
  }

  public String root() {
    return layout.root;
  }

  public QueueLayout layout() {
    return layout;
  }

  public QueueLimits limits() {
    return limits;
  }

  public AttemptPolicy attempts() {
    return attempts;
  }

  public void setLimits(String option, QueueLimits next) {
    setup.allow(this, option);
    limits = next;
  }

  public void setAttempts(String option, AttemptPolicy next) {
    setup.allow(this, option);
    attempts = next;
  }

  /** Lets the close of a consumer wait for a clean-up, which must end by itself and never fail. */
  public void delayClose(CompletableFuture<Boolean> cleanUp) {
    if (cleanUps.add(cleanUp)) {
      var unused = cleanUp.thenRun(() -> cleanUps.remove(cleanUp));
    }
  }

  /** Completes when the clean-ups that have begun so far have ended. */
  public CompletableFuture<?> cleanedUp() {
    return Futures.all(List.copyOf(cleanUps));
  }

  void endSetup() {
    setup.end();
  }

  long nanoTime() {
    return io.spi().nanoTime();
  }

  /**
   * Puts items in one transaction, and skips those whose id the queue knows.
   *
   * @param alsoDo the first operations of the transaction
   * @return the id of each item. It completes on the I/O thread
   */
  public CompletableFuture<List<String>> put(List<NewItem> items, List<Op> alsoDo) {
    setup.end();
    return producer.put(items, alsoDo);
  }

  /** Checks that the servers and this library can use the queue, and creates it if it is new. */
  CompletableFuture<?> open() {
    return io.spi()
        .requireVersionAsync(QueueLayout.NEEDED_VERSION)
        .thenCompose(known -> Futures.orIfGone(io.getAsync(layout.format), null))
        .thenCompose(
            format -> {
              if (format == null) {
                return create();
              }
              new QueueReader.Format(layout.format, format).requireSupported();
              return CompletableFuture.completedFuture(true);
            });
  }

  /** As {@link #open}, with a future that completes on a callback thread. */
  public CompletableFuture<?> ensureExists() {
    return Waits.forCaller(client, Futures.call(() -> open().copy()), opened -> {});
  }

  /** As {@link #open}, after a folder was found missing. */
  CompletableFuture<?> repair() {
    return create().thenCompose(created -> open());
  }

  private CompletableFuture<Boolean> create() {
    return unlessExists(
            Parents.write(
                io,
                root(),
                () -> io.multiAsync(Parents.child(root(), null, CreateMode.PERSISTENT))))
        .thenCompose(
            root ->
                Futures.all(
                    layout.folders().stream()
                        .map(folder -> unlessExists(io.createAsync(folder, null)))
                        .toList()))
        .thenCompose(folders -> unlessExists(io.createAsync(layout.format, new byte[] {'1'})))
        .thenCompose(format -> fillReserve());
  }

  private static CompletableFuture<Boolean> unlessExists(CompletableFuture<?> creation) {
    return Futures.orIf(NodeExistsException.class, creation.thenApply(created -> true), false);
  }

  /** Creates the missing znodes of the reserve, as far as the quota allows. It does not fail. */
  CompletableFuture<Boolean> fillReserve() {
    return io.childrenAsync(layout.reserve)
        .thenCompose(
            present ->
                Futures.all(
                    IntStream.range(0, RESERVED_ZNODES)
                        .mapToObj(Integer::toString)
                        .filter(name -> !present.names().contains(name))
                        .map(name -> io.createAsync(layout.reserve + "/" + name, null))
                        .toList()))
        .handle((created, failure) -> failure == null);
  }

  /**
   * Finds the items that can never be delivered again.
   *
   * @param identities of items that a handler has seen before this call
   */
  public CompletableFuture<Set<String>> finished(Set<String> identities) {
    // An item that leaves its first consumer gets a record, so the records must be read last.
    QuorateClient reader = client.spi().forRecipes();
    return reader
        .syncAsync()
        .thenCompose(synced -> Futures.names(reader.childrenAsync(layout.held)))
        .thenCompose(
            names -> {
              Set<String> held = new HashSet<>();
              names.forEach(name -> held.add(QueueLayout.ticketAfterPrefix(name).serial()));
              List<String> others =
                  identities.stream().filter(it -> !held.contains(HeldItem.serialOf(it))).toList();
              return RemoteTree.read(
                  reader,
                  tree ->
                      others.stream()
                          .filter(it -> tree.stat(layout.returnOf(HeldItem.serialOf(it))) == null)
                          .collect(Collectors.toSet()));
            });
  }

  @Override
  public String toString() {
    return "queue " + root();
  }
}
