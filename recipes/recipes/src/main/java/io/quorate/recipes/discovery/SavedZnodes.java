package io.quorate.recipes.discovery;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.Znode;
import io.quorate.data.ZnodeStat;
import io.quorate.recipes.Codec;
import io.quorate.recipes.Json;
import io.quorate.recipes.ZnodeChange;
import io.quorate.recipes.discovery.internal.Roster;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The znodes of a service for the local copy. They include missing instances and overrides, so a
 * {@link Roster} reads the copy like the data of a server. Thread-safe.
 */
final class SavedZnodes {
  /** Each character of the data stands for one byte. */
  record Saved(ZnodeStat stat, String data) {
    private static final Codec<Saved> JSON = Json.of(Saved.class);
  }

  private final Map<String, Znode> znodes = new HashMap<>();
  private List<ZnodeChange> restored = List.of();

  /** Returns the texts to save, by path. */
  Map<String, String> entries() {
    Map<String, Znode> all;
    synchronized (this) {
      all = new HashMap<>(znodes);
    }
    Map<String, String> entries = new HashMap<>();
    all.forEach(
        (path, znode) -> {
          byte[] data = znode.data();
          Saved saved = new Saved(znode.stat(), data == null ? "" : new String(data, ISO_8859_1));
          entries.put(path, new String(Saved.JSON.encode(saved), UTF_8));
        });
    return entries;
  }

  /** Returns the saved znodes as created ones. */
  synchronized List<ZnodeChange> restore(Map<String, String> entries) {
    List<ZnodeChange> created = new ArrayList<>();
    entries.forEach(
        (path, text) -> {
          Saved saved = Saved.JSON.decode(text.getBytes(UTF_8));
          created.add(
              new ZnodeChange(
                  path, null, new Znode(saved.data().getBytes(ISO_8859_1), saved.stat(), 0)));
        });
    restored = created;
    return created;
  }

  /** Notes changes from a server. Returns them, preceded by the deletion of all restored znodes. */
  synchronized List<ZnodeChange> update(List<ZnodeChange> changes) {
    for (ZnodeChange change : changes) {
      znodes.compute(change.path(), (path, was) -> change.now());
    }
    if (restored.isEmpty()) {
      return changes;
    }
    Stream<ZnodeChange> deleted =
        restored.stream().map(each -> new ZnodeChange(each.path(), each.now(), null));
    restored = List.of();
    return Stream.concat(deleted, changes.stream()).toList();
  }
}
