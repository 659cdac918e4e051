package io.quorate.server.console;

import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.config.DocumentSyntaxException;
import io.quorate.recipes.config.Releases;
import io.quorate.recipes.config.ValueChange;
import io.quorate.recipes.config.internal.format.ConfigLayout;
import io.quorate.recipes.config.internal.format.ConfigZnodes;
import io.quorate.recipes.config.internal.format.Documents;
import io.quorate.recipes.config.internal.protocol.AppliedValues;
import io.quorate.server.http.ZnodeRevision;
import io.quorate.server.statemachine.StateView;
import io.quorate.server.tree.FoundZnode;
import io.quorate.server.web.HttpProblem;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The present values of the configuration, as far as a user may read them. */
record ConfigValues(ReadableTree tree) {
  private static final int LIST_MAX = 2_000;

  /**
   * @param profile the one for which an application reads the value; otherwise empty
   */
  record Row(String key, String profile, long modifiedMillis, boolean isBroken) {}

  record Listing(String root, List<Row> values, List<String> gaps) {}

  record Comparison(List<ConfigReleases.Change> changes, List<String> gaps) {}

  record SyntaxError(int line, int column, String message) {}

  /**
   * @param revision empty if there is no znode
   * @param text null if the value is missing, binary or too long
   * @param isApplied whether it came from {@code quorate config apply}
   */
  record Stored(
      String root,
      String key,
      boolean exists,
      String revision,
      @Nullable String text,
      @Nullable SyntaxError error,
      boolean isApplied) {}

  /** Whether the children of a folder can be configuration. */
  boolean mayBeIn(String folder) {
    return (folder + "/").contains("/" + ConfigZnodes.ROOT_NAME + "/")
        || tree.state().hasHistory(folder);
  }

  /** Whether a value at this path is configuration. It need not exist. */
  boolean covers(String path) {
    return isPossible(path)
        && (path.contains("/" + ConfigZnodes.ROOT_NAME + "/") || tree.state().keepsHistoryOf(path));
  }

  /** Whether a znode exists, and is neither ephemeral nor a folder. */
  static boolean isValue(@Nullable FoundZnode znode) {
    return znode != null
        && znode.hasData()
        && znode.owner() == 0
        && !ConfigZnodes.isFolder(znode.stat(), false);
  }

  boolean isAt(String path) {
    return covers(path) && isValue(tree.at(path));
  }

  /** Whether a change of this znode must be a release, even if the user cannot read it. */
  boolean needsRelease(String path, boolean deletes) {
    FoundZnode znode = tree.state().tree().at(path);
    // A release would adopt the znode of another program.
    return covers(path)
        && (znode == null
            || (tree.state().keepsHistoryOf(path)
                && (deletes ? isValue(znode) : znode.owner() == 0)));
  }

  private static boolean isPossible(String path) {
    return StateView.canHaveHistory(path) && !ConfigZnodes.isSkipped(path);
  }

  /** Returns the path of a root or a value, or throws an {@link HttpProblem}. */
  static String valid(String path) {
    if (!isPossible(Query.valid(path))) {
      throw HttpProblem.Code.INVALID_REQUEST.because(
          "%s cannot hold configuration. Use a path such as /config/shop.yml, in which no name"
              + " begins with a dot.",
          path);
    }
    return path;
  }

  Listing all(String root) {
    SortedMap<String, FoundZnode> values = new TreeMap<>();
    collect(root, root, values);
    List<Row> rows =
        values.entrySet().stream().map(it -> rowOf(it.getKey(), "", it.getValue())).toList();
    return new Listing(root, rows, gaps(values));
  }

  /** Returns the changes that would turn the values of one root into those of another. */
  Comparison compare(String root, String other) {
    SortedMap<String, FoundZnode> before = new TreeMap<>();
    SortedMap<String, FoundZnode> after = new TreeMap<>();
    collect(root, root, before);
    collect(other, other, after);
    List<ValueChange> changes =
        Stream.concat(before.keySet().stream(), after.keySet().stream())
            .distinct()
            .sorted()
            .map(key -> new ValueChange(key, dataOf(before.get(key)), dataOf(after.get(key))))
            .filter(it -> !Arrays.equals(it.before(), it.after()))
            .toList();
    return new Comparison(
        ConfigReleases.describe(changes, tree.budget()),
        gaps(before.size() > after.size() ? before : after));
  }

  private byte @Nullable [] dataOf(@Nullable FoundZnode znode) {
    byte[] data = znode == null ? null : ReadableTree.dataOf(znode);
    tree.budget().spend(data == null ? 0 : data.length);
    return data;
  }

  private void collect(String root, String path, Map<String, FoundZnode> values) {
    FoundZnode znode = isPossible(path) && values.size() < LIST_MAX ? tree.at(path) : null;
    if (znode == null) {
      return;
    }
    if (isValue(znode) && (!path.equals(root) || znode.stat().dataLength() > 0)) {
      values.put(ZnodePath.keyOf(root, path), znode);
    }
    tree.children(path).forEach(name -> collect(root, ZnodePath.child(path, name), values));
  }

  private List<String> gaps(Map<String, ?> values) {
    if (values.size() == LIST_MAX) {
      return List.of("Only the first %d values were read.".formatted(LIST_MAX));
    }
    return tree.refusals().get() > 0 ? List.of(RecipeFinder.UNREADABLE) : List.of();
  }

  /** Returns the values that an application reads, the one with the highest priority first. */
  Listing sources(Query query) {
    String root = query.root();
    ConfigLayout layout =
        new ConfigLayout(String.join(",", query.names("application")), query.names("profiles"));
    Map<String, FoundZnode> values = new TreeMap<>();
    layout.children().forEach(name -> collect(root, ZnodePath.child(root, name), values));
    List<Row> rows = new ArrayList<>();
    for (ConfigLayout.Source it : layout.sources(values.keySet())) {
      rows.add(rowOf(it.key(), it.profile(), Objects.requireNonNull(values.get(it.key()))));
    }
    Collections.reverse(rows);
    return new Listing(root, rows, gaps(values));
  }

  private Row rowOf(String key, String profile, FoundZnode znode) {
    tree.budget().checkTime();
    boolean isBroken = errorIn(key, null, ReadableTree.dataOf(znode)) != null;
    return new Row(key, profile, znode.stat().mtimeMillis(), isBroken);
  }

  /** Returns null for a missing znode, and throws an {@link HttpProblem} for an unreadable one. */
  @Nullable FoundZnode find(String path) {
    return tree.state().tree().exists(valid(path)) ? tree.require(path) : null;
  }

  static String revisionOf(@Nullable FoundZnode znode) {
    return znode == null ? "" : ZnodeRevision.of(znode.stat()).toString();
  }

  byte @Nullable [] dataAt(String path) {
    FoundZnode znode = find(path);
    return znode != null && isValue(znode) ? ReadableTree.dataOf(znode) : null;
  }

  private static @Nullable String textOf(byte @Nullable [] data) {
    return data == null || data.length > Value.SHOWN_BYTES_MAX
        ? null
        : Value.textOf(data, data.length);
  }

  Stored one(String path) {
    byte[] data = dataAt(path);
    String root = Releases.rootOf(path);
    return new Stored(
        root,
        ZnodePath.keyOf(root, path),
        data != null,
        revisionOf(find(path)),
        textOf(data),
        check(path, data),
        AppliedValues.include(tree, path));
  }

  /** Returns the first error in a new value; null if there is none. */
  @Nullable SyntaxError check(String path, byte @Nullable [] data) {
    return errorIn(ZnodePath.name(valid(path)), dataAt(path), data);
  }

  static @Nullable SyntaxError errorIn(
      String key, byte @Nullable [] before, byte @Nullable [] after) {
    try {
      Documents.check(key, before, after);
      return null;
    } catch (DocumentSyntaxException e) {
      return new SyntaxError(e.line(), e.column(), String.valueOf(e.getMessage()));
    }
  }

  List<SyntaxError> errorsIn(Edits.Edit edit) {
    return Stream.ofNullable(check(edit.validPath(), edit.data())).toList();
  }

  /** Returns how the stored value differs from the text with which an edit began. */
  List<String> differenceTo(Edits.Edit base) {
    return Difference.of(
        base.newData(), Objects.requireNonNullElse(dataAt(base.validPath()), new byte[0]));
  }
}
