package io.quorate.spring.discovery;

import static io.quorate.recipes.discovery.internal.ServiceZnodes.ROOT;

import io.quorate.client.NoAuthException;
import io.quorate.client.QuorateClient;
import io.quorate.client.Watch;
import io.quorate.client.WatchScope;
import io.quorate.recipes.discovery.internal.InstanceLimits;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.disk.CopyDirectory;
import io.quorate.recipes.internal.disk.CopyFile;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the names of the services current. It watches only their parent, so it gets no events of
 * instances.
 */
final class Catalog implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Catalog.class);
  private static final Duration RETRY = Duration.ofSeconds(1);

  private final QuorateClient client;
  private final Executor executor;
  private final Consumer<List<String>> listener;
  private final Optional<CopyFile> file;
  private final Watch watch;

  /** Completes, always empty, with the first answer of a server. */
  private final CompletableFuture<Optional<CopyFile.Content>> answered = new CompletableFuture<>();

  /** Numbers the reads, so that only the latest counts. Confined to the executor. */
  private long reads;

  private volatile boolean closed;

  Catalog(QuorateClient client, Consumer<List<String>> listener) {
    this.client = client;
    this.listener = listener;
    this.executor = client.spi().newSerialExecutor("the names of the services");
    this.file = CopyDirectory.of(client).map(directory -> directory.file("names in " + ROOT));
    file.ifPresent(
        it ->
            Futures.then(
                it.fallBack(answered, Optional::of), executor, this::restore, failure -> {}));
    this.watch =
        client
            .spi()
            .withoutRequestTimeout()
            .watch(ROOT, WatchScope.ZNODE, event -> executor.execute(this::read));
    Futures.then(watch.awaitAsync(), executor, done -> read(), failure -> read());
  }

  private void restore(Optional<CopyFile.Content> saved) {
    if (saved.isPresent() && !answered.isDone()) {
      listener.accept(List.copyOf(saved.get().entries().keySet()));
    }
  }

  private void read() {
    if (closed) {
      return;
    }
    long number = ++reads;
    Futures.then(
        Futures.names(client.childrenAsync(ROOT)),
        executor,
        names -> {
          if (number == reads) {
            show(names.stream().filter(InstanceLimits::isListed).toList());
          }
        },
        failure -> {
          if (number == reads) {
            failed(failure);
          }
        });
  }

  private void show(List<String> names) {
    answered.complete(Optional.empty());
    Map<String, String> entries =
        names.stream().collect(Collectors.toMap(name -> name, name -> ""));
    file.ifPresent(it -> it.save(() -> Optional.of(new CopyFile.Content(entries, Duration.ZERO))));
    listener.accept(names);
  }

  private void failed(Throwable failure) {
    if (!(failure instanceof NoAuthException)) {
      client.spi().schedule(RETRY, () -> executor.execute(this::read));
    } else if (!answered.isDone()) {
      LOG.warn(
          "This process may not read {}, so it finds services only by their exact names.", ROOT);
      show(List.of());
    }
  }

  @Override
  public void close() {
    closed = true;
    watch.close();
  }
}
