package io.quorate.recipes.lock.internal;

import io.quorate.recipes.internal.znodes.RecipePaths;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The names in the queue of a lock, a read-write lock or an election. All three share one queue.
 * See docs/adr/0037-names-in-a-queue.md.
 *
 * <p>Each library waits only for names that have its own marker before the number, and a name has
 * room for one marker. So the transaction that creates a request also creates <i>aliases</i> with
 * the markers of the other libraries. They get the numbers directly after the request. Quorate
 * skips them, and treats every other ephemeral sequential child as a request.
 *
 * <p>A <i>label</i> is the part of a name before its number.
 */
public final class RequestNames {
  public static final String LOCK = "lock-";
  public static final String CACHED_LOCK = "cached-" + LOCK;
  public static final String READ = "read-";
  public static final String WRITE = "write-";
  public static final String PARTICIPANT = "participant-";

  /** The label of a participant with a rank. The alphabetical order is that of the ranks. */
  private static final Pattern RANKED =
      Pattern.compile(PARTICIPANT + "[0-9a-f]{8}\\.[01]\\.[0-9a-f]{16}-");

  /** Begins the label of a request for a semaphore, which has a queue of its own. */
  private static final String PERMITS = "permits-";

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

  /** Begins the names of the znodes that a break of a lock creates. */
  public static final String BROKEN_PREFIX = "~broken.";

  /** The name of the znode that an unsafe break creates and deletes in its transaction. */
  public static final String UNSAFE_BREAK = BROKEN_PREFIX + "unsafe";

  private RequestNames() {}

  /**
   * Returns the label of a participant. Each argument decides only if those before it are equal.
   */
  public static String ranked(int rank, boolean isMature, long sessionId) {
    return "%s%08x.%d.%016x-".formatted(PARTICIPANT, rank, isMature ? 1 : 0, sessionId);
  }

  static boolean isRanked(String label) {
    return label.startsWith(PARTICIPANT) && RANKED.matcher(label).matches();
  }

  private static List<String> aliases(String... markers) {
    return List.of(markers).stream().map(marker -> ALIAS + marker).toList();
  }

  /** Returns the label of a request of any library, or null for another name. */
  static @Nullable String labelOf(String name) {
    String label = SequentialNames.prefix(name);
    return label == null || isAliasLabel(label) || RecipePaths.isInternal(name) ? null : label;
  }

  /** Returns the label of a request for permits, as in {@code permits-3-0000000042}. */
  public static String permits(int count) {
    return PERMITS + count + "-";
  }

  /** Returns how many permits a label asks for, or 0 if it does not belong to a semaphore. */
  static int permitsOf(String label) {
    if (!label.startsWith(PERMITS) || label.equals(PERMITS) || !label.endsWith("-")) {
      return 0;
    }
    try {
      return Math.max(0, Integer.parseInt(label, PERMITS.length(), label.length() - 1, 10));
    } catch (NumberFormatException e) {
      return 0;
    }
  }

  /** Returns whether a znode with this name is the alias of a request or of a placeholder. */
  public static boolean isAlias(String name) {
    String label = SequentialNames.prefix(Placeholder.strip(name));
    return label != null && isAliasLabel(label);
  }

  /** Returns whether a queue may need this name for a request, an alias or a placeholder. */
  public static boolean isReserved(String name) {
    QueueEntry entry = QueueEntry.parse(name);
    return entry == null
        ? isAlias(name) || name.equals(UNSAFE_BREAK)
        : !entry.isRequest() || entry.type() != RequestType.UNKNOWN;
  }

  /**
   * Checks the path of a lock, a semaphore or an election, and returns it. A znode with a reserved
   * name could block the queue of its parent.
   *
   * @param what the recipe for the message, such as "a lock"
   * @throws IllegalArgumentException if the path is invalid or has a reserved name
   */
  public static String validPath(String path, String what) {
    for (String name : RecipePaths.valid(path, what).split("/", -1)) {
      if (isReserved(name)) {
        throw new IllegalArgumentException(
            ("The path of %s cannot contain '%s', because locks use such names for their requests."
                    + " Found '%s'. Choose another name, or pass it as the key of a lock.")
                .formatted(what, name, path));
      }
    }
    return path;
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
    Placeholder placeholder = Placeholder.of(name);
    if (placeholder != null) {
      return aliasesOfRequest(Placeholder.strip(name)).stream().map(placeholder::nameFor).toList();
    }
    return aliasesOfRequest(name);
  }

  private static List<String> aliasesOfRequest(String name) {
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

  /** Returns whether a request and all its aliases are among the children of its path. */
  static boolean isComplete(String name, Collection<String> children) {
    return children.contains(name) && children.containsAll(aliasesOf(name));
  }
}
