package io.quorate.recipes.config;

import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.data.ZnodePath;
import io.quorate.data.ZnodeStat;
import io.quorate.recipes.InvalidValueException;
import io.quorate.recipes.internal.Futures;
import io.quorate.recipes.internal.Parents;
import io.quorate.recipes.internal.RemoteTree;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The znode of a configuration, with its earlier values in the children of {@code
 * <parent>/.history/<name>}.
 *
 * <p>The name of an earlier value begins with the czxid of the znode, so a znode that was deleted
 * and created again does not get the values of its predecessor. Each write also stores its own
 * value there, because an operator may overwrite the znode without the history.
 */
final class VersionedZnode {
  private final String path;
  private final String history;

  VersionedZnode(String path) {
    this.path = path;
    this.history = ConfigZnodes.historyOf(path);
  }

  static String name(long czxid, long version) {
    return String.format(Locale.ROOT, "%016x-%010d", czxid, version);
  }

  private String entry(long czxid, long version) {
    return ZnodePath.child(history, name(czxid, version));
  }

  /** Returns null if the znode does not exist. */
  CompletableFuture<@Nullable Znode> read(QuorateClient client) {
    return Futures.orIfGone(client.getAsync(path), null);
  }

  /**
   * Writes the znode if it is still as it was read.
   *
   * @param current null if it did not exist
   * @param kept how many earlier values to keep
   */
  CompletableFuture<Znode> write(
      QuorateClient client, @Nullable Znode current, byte[] data, int kept, List<Op> also) {
    if (current == null) {
      return replace(client, null, data, also)
          .thenCompose(first -> kept == 0 ? done(first) : noteFirst(client, first));
    }
    return (kept == 0 ? done(List.<Op>of()) : notes(client, current, data, kept))
        .thenApply(notes -> Stream.concat(notes.stream(), also.stream()).toList())
        .thenCompose(more -> replace(client, current, data, more));
  }

  private CompletableFuture<Znode> replace(
      QuorateClient client, @Nullable Znode current, byte[] data, List<Op> more) {
    List<Op> ops = Parents.replace(path, current, data);
    ops.addAll(more);
    return client.multiAsync(ops).thenApply(done -> new Znode(data, done.stat(0), done.zxid()));
  }

  private static <R> CompletableFuture<R> done(R result) {
    return CompletableFuture.completedFuture(result);
  }

  /**
   * Stores the first value in the history. This needs the czxid, which is only known after the
   * write. If it fails, the next write does it.
   */
  private CompletableFuture<Znode> noteFirst(QuorateClient client, Znode first) {
    return new HistoryFolder(client, path, history)
        .protect()
        .thenCompose(done -> client.createAsync(entry(first.stat().czxid(), 0), first.data()))
        .handle((done, failure) -> first);
  }

  /** Returns the changes of the history that belong to a write. */
  private CompletableFuture<List<Op>> notes(
      QuorateClient client, Znode current, byte[] data, int kept) {
    HistoryFolder folder = new HistoryFolder(client, path, history);
    return folder
        .protect()
        .thenCompose(ready -> client.childrenAsync(history))
        .thenCompose(
            entries ->
                folder
                    .foreign(entries, current.stat())
                    .thenApply(foreign -> notes(current, data, entries.names(), foreign, kept)));
  }

  /**
   * Stores the new value, and the present one if it is missing. Deletes the foreign entries and the
   * oldest ones.
   */
  private List<Op> notes(
      Znode current, byte[] data, List<String> found, List<String> foreign, int kept) {
    List<String> names = found.stream().filter(name -> !foreign.contains(name)).toList();
    long czxid = current.stat().czxid();
    int version = current.stat().version();
    List<Op> ops = new ArrayList<>();
    foreign.forEach(name -> ops.add(Op.delete(ZnodePath.child(history, name))));
    int earlier = names.size();
    if (!names.contains(name(czxid, version))) {
      ops.add(Op.create(entry(czxid, version), current.data()));
      earlier++;
    }
    ops.add(Op.create(entry(czxid, version + 1), data));
    for (String old : names.subList(0, Math.max(0, earlier - kept))) {
      ops.add(Op.delete(ZnodePath.child(history, old)));
    }
    return ops;
  }

  /** Returns the versions before the present one, oldest first. */
  CompletableFuture<List<Long>> versions(QuorateClient client) {
    return client
        .getAsync(path)
        .thenCombine(
            Futures.names(client.childrenAsync(history)),
            (current, names) ->
                ConfigZnodes.versionsAmong(names, current.stat()).stream()
                    .filter(version -> version != current.stat().version())
                    .toList());
  }

  /** Returns the {@link #versions} and the present one, oldest first. Fails without the znode. */
  CompletableFuture<List<Revision>> revisions(QuorateClient client) {
    return client
        .getAsync(path)
        .thenCompose(exists -> RemoteTree.read(client, tree -> ConfigZnodes.inspect(tree, path)))
        .thenApply(
            all ->
                all.entrySet().stream()
                    .map(
                        each ->
                            new Revision(
                                each.getKey(),
                                ConfigZnodes.storedMillis(all, each.getKey()),
                                each.getValue().stat().dataLength()))
                    .toList());
  }

  /** Returns the znode as it was with one of the {@link #versions}. */
  CompletableFuture<Znode> read(QuorateClient client, long version) {
    return client
        .getAsync(path)
        .thenCombine(
            versions(client),
            (current, kept) -> {
              if (!kept.contains(version)) {
                throw new InvalidValueException(
                    path, 0, "no version " + version + ", only " + kept, null);
              }
              return current.stat();
            })
        .thenCompose(
            now ->
                client
                    .getAsync(entry(now.czxid(), version))
                    .thenApply(old -> genuine(old, now, version)));
  }

  private Znode genuine(Znode entry, ZnodeStat now, long version) {
    if (!HistoryFolder.isGenuine(entry.stat(), now)) {
      throw new InvalidValueException(
          path, 0, "version " + version + " was altered in " + history, null);
    }
    return entry;
  }
}
