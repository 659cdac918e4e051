package io.quorate.recipes.config.internal.writer;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.quorate.client.NoAuthException;
import io.quorate.client.NoNodeException;
import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.data.internal.DataLimits;
import io.quorate.data.internal.HistoryEntry;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.config.Release;
import io.quorate.recipes.config.ReleaseNotFoundException;
import io.quorate.recipes.config.ValueChange;
import io.quorate.recipes.config.internal.format.ConfigZnodes;
import io.quorate.recipes.config.internal.format.Documents;
import io.quorate.recipes.config.internal.protocol.ReleaseLabel;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.lock.internal.RequestNames;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Reads the history of the values below a root from the servers. Thread-safe. */
public final class ReleaseHistory {
  /**
   * The changes that restore earlier values.
   *
   * @param number the change whose values are restored
   * @param newest the changes are right only while this is the newest number; -1 if always
   * @param expectsBefore whether to keep what has changed since the old data of the changes
   */
  public record Rollback(
      long number, long newest, boolean expectsBefore, List<ValueChange> changes) {}

  private final QuorateClient client;
  private final String root;

  public ReleaseHistory(QuorateClient client, String root) {
    this.client = client;
    this.root = root;
  }

  String root() {
    return root;
  }

  String pathOf(String key) {
    return ZnodePath.pathOf(root, key);
  }

  /** Returns the number of the newest change; 0 if there is no change. */
  public CompletableFuture<Long> newest() {
    return client
        .syncAsync()
        .thenCompose(synced -> pages(0))
        .thenApply(OpResult.HistoryPage::newest);
  }

  /** Returns the releases, the newest first. */
  public CompletableFuture<List<Release>> list() {
    return history()
        .thenApply(
            history -> {
              SortedMap<Long, List<HistoryEntry>> byNumber =
                  new TreeMap<>(Comparator.reverseOrder());
              history
                  .entries()
                  .forEach(
                      entry ->
                          byNumber
                              .computeIfAbsent(entry.number(), number -> new ArrayList<>())
                              .add(entry));
              // Only the later pages know about a newer release.
              return byNumber.tailMap(history.newest()).values().stream()
                  .map(ReleaseHistory::releaseOf)
                  .toList();
            });
  }

  public CompletableFuture<List<ValueChange>> changes(long number) {
    return history().thenCompose(history -> changesIn(history, number));
  }

  public CompletableFuture<Optional<byte[]>> valueAt(String key, long number) {
    return requirePast(number)
        .thenCompose(past -> read(key, number))
        .thenApply(znode -> Optional.ofNullable(Documents.dataOf(znode)));
  }

  public CompletableFuture<Rollback> rollbackTo(long number) {
    return requirePast(number)
        .thenCompose(past -> history())
        .thenCompose(history -> stateAt(history, number));
  }

  public CompletableFuture<Rollback> undo(long number) {
    return history().thenCompose(history -> inverseOf(history, number));
  }

  private static Release releaseOf(List<HistoryEntry> entries) {
    HistoryEntry first =
        Collections.min(entries, Comparator.comparing(it -> !ReleaseLabel.isRelease(it)));
    ReleaseLabel label = ReleaseLabel.of(first);
    return new Release(
        first.number(),
        first.zxid(),
        first.timeMillis(),
        first.author(),
        label.message(),
        label.commit(),
        entries.stream().map(HistoryEntry::key).sorted().toList(),
        !ReleaseLabel.isRelease(first),
        label.isForced(),
        label.isRollback(),
        label.withoutEvidence());
  }

  private CompletableFuture<List<ValueChange>> changesIn(
      OpResult.HistoryPage history, long number) {
    List<String> keys = keys(history, entry -> entry.number() == number);
    if (keys.isEmpty()) {
      throw unknown(number);
    }
    return valuesAt(keys, number - 1)
        .thenCompose(
            before ->
                valuesAt(keys, number)
                    .thenApply(
                        after ->
                            keys.stream()
                                .map(
                                    key ->
                                        new ValueChange(
                                            key,
                                            Documents.dataOf(before.get(key)),
                                            Documents.dataOf(after.get(key))))
                                .toList()));
  }

  private CompletableFuture<Rollback> stateAt(OpResult.HistoryPage history, long number) {
    if (number < history.completeAfter()) {
      throw new ReleaseNotFoundException(
          ("Cannot roll %s back to release %d. Changes up to release %d have left the history,"
                  + " or this client may not read them. Undo single releases instead.")
              .formatted(root, number, history.completeAfter()));
    }
    List<String> keys = keys(history, entry -> entry.number() > number);
    return valuesAt(keys, number)
        .thenApply(
            old ->
                new Rollback(
                    number,
                    history.newest(),
                    false,
                    keys.stream()
                        .map(key -> new ValueChange(key, null, Documents.dataOf(old.get(key))))
                        .toList()));
  }

  private CompletableFuture<Rollback> inverseOf(OpResult.HistoryPage history, long number) {
    List<HistoryEntry> entries =
        history.entries().stream().filter(entry -> entry.number() == number).toList();
    if (!entries.isEmpty() && entries.size() < entries.get(0).values()) {
      throw new ReleaseNotFoundException(
          "Cannot undo release %d. It changed %d values, but the history of %s shows only %d."
              .formatted(number, entries.get(0).values(), root, entries.size()));
    }
    return changesIn(history, number)
        .thenApply(
            changes ->
                new Rollback(
                    number - 1,
                    -1,
                    true,
                    changes.stream()
                        .map(each -> new ValueChange(each.key(), each.after(), each.before()))
                        .toList()));
  }

  /** Also accepts a later release of neighbouring values, if this client may read their folder. */
  private CompletableFuture<Void> requirePast(long number) {
    ReleaseHistory folder = new ReleaseHistory(client, ConfigZnodes.rootOf(root));
    return newest()
        .thenCompose(
            own ->
                number <= own
                    ? completedFuture(own)
                    : Futures.orIf(NoAuthException.class, folder.newest(), own))
        .thenAccept(
            newest -> {
              if (number < 0 || number > newest) {
                throw unknown(number);
              }
            });
  }

  private ReleaseNotFoundException unknown(long number) {
    return new ReleaseNotFoundException(
        "The history of %s has no release %d.".formatted(root, number));
  }

  public static List<String> keys(OpResult.HistoryPage history, Predicate<HistoryEntry> filter) {
    return history.entries().stream()
        .filter(filter)
        .map(HistoryEntry::key)
        // A rollback must not end the minimum hold of a lock, or bring back a missing instance.
        .filter(key -> !ZnodePath.isHidden(key) && !RequestNames.isReserved(ZnodePath.name(key)))
        .distinct()
        .sorted()
        .toList();
  }

  public CompletableFuture<Map<String, Znode>> valuesAt(List<String> keys, long number) {
    return Futures.all(
            keys.stream()
                .map(key -> read(key, number).thenApply(znode -> Map.entry(key, znode)))
                .toList())
        .thenApply(
            all -> all.stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
  }

  private CompletableFuture<Znode> read(String key, long number) {
    return Futures.recover(
        NoNodeException.class,
        client.valueAtAsync(pathOf(key), number),
        () ->
            failedFuture(
                new ReleaseNotFoundException(
                    "The history no longer has %s as of release %d. It is too old, or was purged."
                        .formatted(pathOf(key), number))));
  }

  /** Includes all changes that were complete before the call. */
  private CompletableFuture<OpResult.HistoryPage> history() {
    return client.syncAsync().thenCompose(synced -> pages(DataLimits.HISTORY_VERSIONS_MAX));
  }

  public CompletableFuture<OpResult.HistoryPage> pages(int versions) {
    return pagesFrom("", versions, new ArrayList<>());
  }

  /** Joins all pages. The newest number is that of the first page. */
  private CompletableFuture<OpResult.HistoryPage> pagesFrom(
      String key, int versions, List<HistoryEntry> entries) {
    return client
        .spi()
        .historyAsync(root, key, versions)
        .thenCompose(
            page -> {
              entries.addAll(page.entries());
              return (page.nextKey().isEmpty()
                      ? completedFuture(page)
                      : pagesFrom(page.nextKey(), versions, entries))
                  .thenApply(
                      rest ->
                          new OpResult.HistoryPage(
                              entries,
                              "",
                              page.newest(),
                              Math.max(page.completeAfter(), rest.completeAfter()),
                              page.isOn()));
            });
  }
}
