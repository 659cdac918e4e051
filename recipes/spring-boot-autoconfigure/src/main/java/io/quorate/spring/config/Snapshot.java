package io.quorate.spring.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.config.internal.reader.Origin;
import io.quorate.recipes.internal.disk.CopyFile;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The values at and below some paths, as they were at one zxid. Nothing in it is decrypted.
 *
 * @param roots the paths that were read, whether they exist or not
 * @param values by path
 * @param refused the reason for each path that the application may not read
 * @param origin the ensemble of the values
 */
record Snapshot(
    Set<String> roots, Map<String, Value> values, Map<String, String> refused, Origin origin) {
  static final Snapshot EMPTY = new Snapshot(Set.of(), Map.of(), Map.of(), Origin.UNKNOWN);

  /**
   * @param data one character for each byte, because Spring Boot chooses the encoding
   * @param isCandidate whether a rollout proposes it
   */
  record Value(String data, boolean isCandidate) {

    byte[] bytes() {
      return data.getBytes(ISO_8859_1);
    }
  }

  static Snapshot fromCopy(Set<String> roots, Map<String, String> entries) {
    Map<String, Value> values = new HashMap<>();
    entries.forEach((path, data) -> values.put(path, new Value(data, false)));
    values.remove(Origin.ENTRY);
    return new Snapshot(roots, values, Map.of(), Origin.ofCopy(entries, Map.of()));
  }

  /** Returns the part at and below these paths. */
  Snapshot within(Set<String> paths) {
    Snapshot part = new Snapshot(paths, new HashMap<>(values), new HashMap<>(refused), origin);
    part.values.keySet().removeIf(path -> !part.covers(path));
    part.refused.keySet().removeIf(path -> !part.covers(path));
    return part;
  }

  /** Returns the paths of the values and of their folders. */
  Set<String> paths() {
    Set<String> all = new HashSet<>(values.keySet());
    roots.stream().filter(root -> !within(Set.of(root)).values.isEmpty()).forEach(all::add);
    return all;
  }

  /** Returns what a further reader must keep if it finds another ensemble. */
  Origin lastOrigin() {
    Map<String, byte[]> data = new HashMap<>();
    values.forEach((path, value) -> data.put(path, value.bytes()));
    return Origin.ofCopy(origin.addTo(Map.of()), data);
  }

  boolean covers(String path) {
    return roots.stream().anyMatch(root -> ZnodePath.isInSubtree(path, root));
  }

  CopyFile.Content toCopy() {
    Map<String, String> entries = new HashMap<>();
    values.forEach((path, value) -> entries.put(path, value.data()));
    return new CopyFile.Content(origin.addTo(entries), Duration.ZERO);
  }
}
