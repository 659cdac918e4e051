package io.quorate.recipes.config.internal.writer;

import io.quorate.client.Op;
import io.quorate.client.Znode;
import io.quorate.recipes.config.ValueChange;
import io.quorate.recipes.config.internal.format.Documents;
import io.quorate.recipes.config.internal.protocol.Key;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The result of comparing a draft with the stored values.
 *
 * @param zxid the newest change of the values that were read
 * @param paths the path of each change
 * @param found the znodes that were read, by key
 * @param restores the release whose values it restores; -1 unless it is a rollback
 */
public record Plan(
    List<ValueChange> changes,
    List<Op> ops,
    long zxid,
    List<String> paths,
    Map<String, Znode> found,
    long restores) {

  private static final int PARSED_BYTES_MAX = 64 << 10;
  private static final int QUOTED_CHARS_MAX = 60;

  public boolean isRollback() {
    return restores >= 0;
  }

  /** Returns whether it gives the key of a change the same new data. */
  public boolean has(ValueChange change) {
    return changes.stream()
        .anyMatch(it -> it.key().equals(change.key()) && Arrays.equals(it.after(), change.after()));
  }

  public List<String> keys() {
    return changes.stream().map(ValueChange::key).toList();
  }

  /** Parses the documents, so it must not run on an event loop. */
  ChangedValues describe() {
    List<String> created = new ArrayList<>();
    List<String> deleted = new ArrayList<>();
    Map<Key, String> values = new HashMap<>();
    for (int i = 0; i < paths.size(); i++) {
      String path = paths.get(i);
      byte[] before = changes.get(i).before();
      byte[] after = changes.get(i).after();
      if (before == null || after == null) {
        (before == null ? created : deleted).add(path);
      }
      if (after != null && after.length <= PARSED_BYTES_MAX) {
        Map<String, String> fields = Documents.valuesOf(path, after);
        fields.entrySet().removeAll(Documents.valuesOf(path, before).entrySet());
        fields.values().removeIf(text -> text.length() > QUOTED_CHARS_MAX);
        fields.forEach((field, text) -> values.put(new Key(path, field), text));
      }
    }
    return new ChangedValues(paths, created, deleted, values);
  }
}
