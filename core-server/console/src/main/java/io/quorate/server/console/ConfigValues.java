package io.quorate.server.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.config.DocumentSyntaxException;
import io.quorate.recipes.config.Releases;
import io.quorate.recipes.config.internal.format.ConfigLayout;
import io.quorate.recipes.config.internal.format.Documents;
import io.quorate.recipes.internal.ConfigZnodes;
import io.quorate.recipes.queue.internal.QueueZnodes;
import io.quorate.server.http.ZnodeRevision;
import io.quorate.server.statemachine.StateView;
import io.quorate.server.tree.FoundZnode;
import io.quorate.server.web.HttpProblem;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The present values of the configuration, as far as a user may read them. */
record ConfigValues(ReadableTree tree) {
  private static final int LIST_MAX = 2_000;

  /** The application and the profile are empty if the key names none. */
  record Row(
      String key, String application, String profile, long modifiedMillis, boolean isBroken) {}

  record Listing(String root, List<Row> values, List<String> gaps) {}

  record SyntaxError(int line, int column, String message) {}

  /**
   * @param revision empty if there is no znode
   * @param text null if the value is missing, binary or too long
   */
  record Stored(
      String root,
      String key,
      boolean exists,
      String revision,
      @Nullable String text,
      @Nullable SyntaxError error) {}

  /**
   * @param difference from the base of an edit to the stored value
   * @param merged the text with both changes; null if they collide
   */
  record Merge(List<String> difference, @Nullable String merged) {}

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
    Set<String> names =
        values.keySet().stream().map(ConfigValues::nameIn).collect(Collectors.toSet());
    List<Row> rows = new ArrayList<>();
    values.forEach(
        (key, znode) -> {
          String name = nameIn(key);
          int end = key.contains("/") ? (name + ",").indexOf(',') : endOfApplication(name, names);
          rows.add(
              rowOf(
                  key,
                  name.substring(0, end),
                  name.substring(Math.min(name.length(), end + 1)),
                  znode));
        });
    return new Listing(root, rows, gaps(values));
  }

  /** Returns the name of the first folder, or that of a document without its extension. */
  private static String nameIn(String key) {
    if (key.contains("/")) {
      return key.substring(0, key.indexOf('/'));
    }
    return ConfigLayout.documentName(key);
  }

  /** A hyphen begins a profile if another name confirms the application or the profile. */
  private static int endOfApplication(String name, Set<String> names) {
    if (name.startsWith("application-")) {
      return name.indexOf('-');
    }
    for (int at = name.lastIndexOf('-'); at > 0; at = name.lastIndexOf('-', at - 1)) {
      if (names.contains(name.substring(0, at))
          || names.contains("application" + name.substring(at))) {
        return at;
      }
    }
    return name.length();
  }

  private void collect(String root, String path, Map<String, FoundZnode> values) {
    FoundZnode znode = isPossible(path) && values.size() < LIST_MAX ? tree.at(path) : null;
    if (znode == null || new QueueZnodes(tree, path).exists()) {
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
      rows.add(rowOf(it.key(), "", it.profile(), Objects.requireNonNull(values.get(it.key()))));
    }
    Collections.reverse(rows);
    return new Listing(root, rows, gaps(values));
  }

  private Row rowOf(String key, String application, String profile, FoundZnode znode) {
    tree.budget().checkTime();
    boolean isBroken = errorIn(key, null, ReadableTree.dataOf(znode)) != null;
    return new Row(key, application, profile, znode.stat().mtimeMillis(), isBroken);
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
        check(path, data));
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

  Merge merge(Edits.Edit edit) {
    byte[] stored = dataAt(edit.validPath());
    byte[] base = Objects.requireNonNullElse(edit.base(), new byte[0]);
    String theirs = textOf(stored);
    String mine = textOf(edit.data());
    return new Merge(
        Difference.of(base, stored == null ? new byte[0] : stored),
        theirs == null || mine == null
            ? null
            : Difference.merge(new String(base, UTF_8), mine, theirs));
  }
}
