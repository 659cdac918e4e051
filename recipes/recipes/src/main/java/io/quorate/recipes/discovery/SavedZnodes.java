package io.quorate.recipes.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.Znode;
import io.quorate.recipes.ZnodeChange;
import io.quorate.recipes.discovery.internal.Roster;
import io.quorate.recipes.discovery.internal.SavedZnode;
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
        (path, znode) ->
            entries.put(path, new String(SavedZnode.JSON.encode(SavedZnode.of(znode)), UTF_8)));
    return entries;
  }

  /** Returns the saved znodes as created ones. */
  synchronized List<ZnodeChange> restore(Map<String, String> entries) {
    List<ZnodeChange> created = new ArrayList<>();
    entries.forEach(
        (path, text) -> {
          SavedZnode saved = SavedZnode.JSON.decode(path, text.getBytes(UTF_8));
          created.add(new ZnodeChange(path, null, saved.toZnode()));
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
