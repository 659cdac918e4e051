package io.quorate.recipes.internal;

import io.quorate.recipes.Contender;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The names in the queue of a lock, a read-write lock or an election. All three share one queue.
 * See docs/adr/0037-names-in-a-queue.md.
 *
 * <p>Each library waits only for names that have its own marker before the number, and a name has
 * room for one marker. So the transaction that creates a request also creates <i>aliases</i> with
 * the markers of the other libraries. They get the numbers directly after the request. Quorate
 * skips them, and treats every other sequential child as a request.
 *
 * <p>A <i>label</i> is the part of a name before its number.
 */
public final class RequestNames {
  // Earlier builds wait for exactly these labels, so they cannot change.
  public static final String LOCK = "lock-";
  public static final String CACHED_LOCK = "cached-" + LOCK;
  public static final String READ = "read-";
  public static final String WRITE = "write-";
  public static final String PARTICIPANT = "participant-";

  /** Begins the label of a request for a semaphore, which has a queue of its own. */
  public static final String PERMITS = "permits-";

  /** Curator and go-zookeeper begin their names with this prefix, a UUID and a dash. */
  public static final String PROTECTED = "_c_";

  static final String KAZOO_LOCK = "__lock__";
  static final String KAZOO_READ = "__rlock__";
  static final String CURATOR_READ = "__READ__";
  static final String CURATOR_WRITE = "__WRIT__";
  static final String CURATOR_LATCH = "latch-";

  /**
   * Curator sorts a name without its marker as a whole, so this must come after all digits. It has
   * no dash, because go-zookeeper 1.0.2 expects the number after the last one.
   */
  private static final String ALIAS = "zk.";

  // Each marker has the same position in all lists, so an alias belongs to only one number.
  // A lock has no alias for Curator's LeaderLatch, because go-zookeeper would fail on that name.
  private static final List<String> OF_LOCK = aliases(KAZOO_LOCK, CURATOR_WRITE);
  private static final List<String> OF_OTHERS =
      aliases(KAZOO_LOCK, CURATOR_WRITE, LOCK, CURATOR_LATCH);

  /** Not {@link #KAZOO_READ}, which kazoo's {@code Lock} ignores. */
  private static final List<String> OF_READER =
      aliases(KAZOO_LOCK, CURATOR_READ, LOCK, CURATOR_LATCH);

  private RequestNames() {}

  private static List<String> aliases(String... markers) {
    return List.of(markers).stream().map(marker -> ALIAS + marker).toList();
  }

  /** Returns the label of a request of any library, or null for another name. */
  public static @Nullable String labelOf(String name) {
    String label = SequentialNames.prefix(name);
    return label == null
            || isAliasLabel(label)
            || label.startsWith(PERMITS)
            || RecipePaths.isInternal(name)
        ? null
        : label;
  }

  /** Returns whether a znode with this name is the alias of a request. */
  public static boolean isAlias(String name) {
    String label = name.startsWith(ALIAS) ? SequentialNames.prefix(name) : null;
    return label != null && isAliasLabel(label);
  }

  private static boolean isAliasLabel(String label) {
    return label.startsWith(ALIAS) && (OF_OTHERS.contains(label) || OF_READER.contains(label));
  }

  /** Returns the labels of a request's aliases in the order of their creation; often none. */
  static List<String> aliasLabels(String label) {
    return switch (RequestType.of(label)) {
      case LOCK -> OF_LOCK;
      case READER -> OF_READER;
      case WRITER, ELECTION -> OF_OTHERS;
      default -> List.of();
    };
  }

  /** Returns the names of the aliases that Quorate creates with a znode of this name. */
  static List<String> aliasesOf(String name) {
    String label = SequentialNames.prefix(name);
    Integer number = label == null ? null : SequentialNames.number(label, name);
    List<String> names = new ArrayList<>();
    if (label != null && number != null) {
      for (String alias : aliasLabels(label)) {
        names.add(SequentialNames.name(alias, number + 1 + names.size()));
      }
    }
    return names;
  }

  /** Returns whether a request shares the lock with other readers. */
  public static boolean reads(Contender request) {
    return RequestType.of(request.label()).reads();
  }

  /** Returns the readers at the front of a queue, or else its first request. */
  public static List<Contender> holders(List<Contender> queue) {
    List<Contender> readers = queue.stream().takeWhile(RequestNames::reads).toList();
    return readers.isEmpty() ? queue.subList(0, Math.min(1, queue.size())) : readers;
  }

  /** Returns whether another znode can take the number of this request, as in a downgrade. */
  static boolean mayBeReplaced(String name) {
    String label = labelOf(name);
    RequestType type = label == null ? RequestType.UNKNOWN : RequestType.of(label);
    return type == RequestType.WRITER
        || type == RequestType.CURATOR_WRITER
        || type == RequestType.UNKNOWN;
  }
}
