package io.quorate.server.cli.recipe;

import io.quorate.client.Consistency;
import io.quorate.client.NoAuthException;
import io.quorate.client.NoNodeException;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.UnreadableRecordException;
import io.quorate.recipes.config.Release;
import io.quorate.recipes.config.Releases;
import io.quorate.recipes.config.StoredValue;
import io.quorate.recipes.config.internal.format.Documents;
import io.quorate.recipes.config.internal.protocol.AppliedValues;
import io.quorate.recipes.internal.report.Reports;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The values that the last {@code config apply} left below a root. An attachment lists them, so
 * neither a rollback nor the limit of the history affects the list.
 *
 * @param stat of the attachment; null before the first apply
 * @param fields the lines of the list with its {@link Source}, and those of newer builds
 * @param zxids the last change of each value
 */
record LastApply(
    String root,
    String path,
    @Nullable ZnodeStat stat,
    List<String> fields,
    SortedMap<String, Long> zxids) {
  /** Stands for the zxid of the transaction that writes the list, which is not known before. */
  static final long NOW = 0;

  /**
   * Where the files came from. All texts are empty for a folder outside of Git.
   *
   * @param folder the path in the repository
   */
  record Source(String repository, String folder, String commit) {
    static final Source UNKNOWN = new Source("", "", "");

    private static final List<String> NAMES = List.of("/repository ", "/folder ", "/commit ");

    private List<String> toFields() {
      List<String> texts = List.of(repository, folder, commit);
      return IntStream.range(0, NAMES.size())
          .filter(i -> !texts.get(i).isEmpty())
          .mapToObj(i -> NAMES.get(i) + URLEncoder.encode(texts.get(i), StandardCharsets.UTF_8))
          .toList();
    }

    @Override
    public String toString() {
      return repository + (folder.isEmpty() ? "" : ", folder " + folder);
    }
  }

  Source source() {
    List<String> texts = Source.NAMES.stream().map(this::field).toList();
    return new Source(texts.get(0), texts.get(1), texts.get(2));
  }

  private String field(String name) {
    return fields.stream()
        .filter(line -> line.startsWith(name))
        .map(line -> URLDecoder.decode(line.substring(name.length()), StandardCharsets.UTF_8))
        .findFirst()
        .orElse("");
  }

  static LastApply read(QuorateClient client, String root) throws InterruptedException {
    String path = pathOf(client, root);
    try {
      Znode znode = client.get(path, Consistency.LINEARIZABLE);
      AppliedValues list = AppliedValues.decode(path, Reports.dataOf(znode));
      SortedMap<String, Long> zxids = new TreeMap<>(list.zxids());
      zxids.replaceAll((key, zxid) -> zxid == NOW ? znode.stat().mzxid() : zxid);
      return new LastApply(root, path, znode.stat(), list.unknownFields(), zxids);
    } catch (NoNodeException e) {
      return new LastApply(root, path, null, List.of(), new TreeMap<>());
    } catch (UnreadableRecordException e) {
      throw ConfigFolder.refused(String.valueOf(e.getMessage()));
    }
  }

  private static String pathOf(QuorateClient client, String root) {
    return AppliedValues.pathOf(Attachments.absolute(client.namespace(), root));
  }

  /**
   * Refuses a new root above or below another, because both folders would claim the same values.
   */
  void refuseNesting(QuorateClient client, Set<String> storedKeys) throws InterruptedException {
    if (stat != null) {
      return;
    }

    SortedSet<String> folders = new TreeSet<>();
    for (String key : Stream.concat(Stream.of(""), storedKeys.stream()).toList()) {
      String folder = ZnodePath.pathOf(root, key);
      while (!folder.equals(ZnodePath.ROOT)) {
        folder = ZnodePath.parent(folder);
        folders.add(folder);
      }
    }
    folders.remove(root);
    for (String other : folders) {
      if (isRoot(client, other)) {
        throw ConfigFolder.refused(
            "Another folder is applied to "
                + other
                + ", and roots cannot be nested. Choose another --root. If that folder is no longer"
                + " used, run 'quorate delete "
                + pathOf(client, other)
                + "'.");
      }
    }
  }

  private static boolean isRoot(QuorateClient client, String folder) throws InterruptedException {
    try {
      return client.exists(pathOf(client, folder)).isPresent();
    } catch (NoAuthException e) {
      return false; // a tenant cannot read the folders above its own
    }
  }

  /**
   * Returns whether a rollback has replaced the applied data of a value, and its file no longer has
   * any of the changes that were rolled back.
   */
  boolean isReverted(
      Releases releases, String key, @Nullable StoredValue value, byte @Nullable [] file)
      throws InterruptedException {
    List<Release> later =
        releases.list().stream()
            .filter(
                it ->
                    it.keys().contains(key) && it.zxid() > zxids.getOrDefault(key, Long.MAX_VALUE))
            .toList();
    if (value == null
        || file == null
        || later.isEmpty()
        || !later.stream().allMatch(Release::isRollback)
        || later.get(0).zxid() != value.stat().mzxid()) {
      return false;
    }
    Map<String, String> applied =
        fieldsOf(key, releases.valueAt(key, later.get(later.size() - 1).number() - 1).orElse(null));
    Map<String, String> stored = fieldsOf(key, value.data());
    Map<String, String> next = fieldsOf(key, file);
    return Stream.concat(applied.keySet().stream(), stored.keySet().stream())
        .filter(field -> !Objects.equals(applied.get(field), stored.get(field)))
        .noneMatch(field -> Objects.equals(applied.get(field), next.get(field)));
  }

  /** The fields of a text with several lines are its lines. */
  private static Map<String, String> fieldsOf(String key, byte @Nullable [] data) {
    Map<String, String> fields = Documents.valuesOf(key, data);
    String whole = fields.getOrDefault("", "");
    return whole.contains("\n")
        ? whole.lines().collect(Collectors.toMap(it -> it, it -> "+", String::concat))
        : fields;
  }

  /** Whether nobody has changed, created or deleted a value since. */
  boolean matches(String key, @Nullable StoredValue value) {
    return Objects.equals(zxids.get(key), value == null ? null : value.stat().mzxid());
  }

  /** Returns an operation that fails if another apply was faster. */
  Op replaceWith(SortedMap<String, Long> next, Source source) {
    List<String> lines = new ArrayList<>(fields);
    lines.removeIf(line -> Source.NAMES.stream().anyMatch(line::startsWith));
    lines.addAll(source.toFields());
    byte[] data = new AppliedValues(next, lines).encode();
    return stat == null ? Op.create(path, data) : Op.set(path, data, stat.version());
  }
}
