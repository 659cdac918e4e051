package io.quorate.spring.config;

import io.quorate.client.NoAuthException;
import io.quorate.client.QuorateClient;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.config.internal.reader.Application;
import io.quorate.recipes.config.internal.reader.ConfigReader;
import io.quorate.recipes.internal.async.Futures;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Decides which paths an import follows, and where it reports. It never drops a path, because the
 * stored values and each candidate can import different ones. Thread-safe.
 */
final class ImportReader implements AutoCloseable {
  private final QuorateClient client;
  final ConfigReader reader;
  private final Set<String> roots = new TreeSet<>();
  private final Set<String> existing = new HashSet<>();
  private final Set<String> readableFolders = new HashSet<>();

  ImportReader(QuorateClient client, Application application) {
    this.client = client.spi().forRecipes();
    this.reader = new ConfigReader(client, application);
  }

  /**
   * Follows these roots too, and reads the permissions of their folders again.
   *
   * @param found paths that exist
   * @return completes when the reader has the new roots
   */
  CompletableFuture<Void> follow(Set<String> more, Collection<String> found) {
    return Futures.all(more.stream().map(ZnodePath::parent).distinct().map(this::probe).toList())
        .thenRun(() -> add(more, found));
  }

  private CompletableFuture<Boolean> probe(String folder) {
    return Futures.orIf(
            NoAuthException.class, client.getAsync(folder).thenApply(any -> true), false)
        .exceptionally(failure -> true)
        .thenApply(isReadable -> note(folder, isReadable));
  }

  private synchronized boolean note(String folder, boolean isReadable) {
    return (isReadable && !folder.equals("/"))
        ? readableFolders.add(folder)
        : readableFolders.remove(folder);
  }

  private synchronized void add(Set<String> more, Collection<String> found) {
    roots.addAll(more);
    roots.stream().filter(found::contains).forEach(existing::add);
    Set<String> subjects = new TreeSet<>(readableFolders);
    // A missing root has the permissions of its folder.
    subjects.addAll(existing);
    List<String> outermost =
        subjects.stream()
            .filter(path -> subjects.stream().noneMatch(it -> path.startsWith(it + "/")))
            .toList();
    reader.follow(roots, outermost);
  }

  @Override
  public void close() {
    reader.close();
  }
}
