package io.quorate.data.internal;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The hidden trees in which recipes keep entries about other znodes. Applications do not need them.
 *
 * <p>An entry is the znode {@code AREA/KIND/SUBJECT/.quorate-NAME}. It has the permissions of its
 * subject, or of the nearest ancestor of a missing subject. The servers create and delete the
 * folders. Only its own session can change an ephemeral entry.
 *
 * <p>Subjects are absolute paths. The paths of this class are the same in every namespace.
 */
public enum Mirror {
  /** Ephemeral reports of the callers of a service. Creating one needs READ. */
  CALLERS(16 << 10, 16 << 20),

  /** Ephemeral reports of the readers of configuration. Creating one needs READ. */
  READERS(16 << 10, 16 << 20),

  /**
   * Ephemeral proposals for a value, and the marks that approve or abort them. Creating or deleting
   * one needs the permission to write the value.
   */
  CANDIDATES(DataLimits.DATA_BYTES_MAX, 16 << 20),

  /**
   * Ephemeral reports of the progress of rollouts. Creating one needs the permission to write the
   * subject, or a candidate of the same session at or below it.
   */
  ROLLOUTS(DataLimits.DATA_BYTES_MAX, 8 << 20),

  /** Persistent rules for rollouts, see {@link #policyOf}. Each change needs ADMIN. */
  POLICIES(4 << 10, 4 << 20);

  /** The znode above all mirrors. Listings and watches above it leave it out. */
  public static final String AREA = "/zookeeper/" + ZnodePath.HIDDEN_PREFIX + "mirror";

  private static final String ENTRY = "/" + ZnodePath.HIDDEN_PREFIX;

  private final String root = AREA + "/" + name().toLowerCase(Locale.ROOT);
  private final int entryBytesMax;
  private final int bytesMax;

  Mirror(int entryBytesMax, int bytesMax) {
    this.entryBytesMax = entryBytesMax;
    this.bytesMax = bytesMax;
  }

  /** {@return the largest data of an entry, in bytes} */
  public int entryBytesMax() {
    return entryBytesMax;
  }

  /** {@return the memory for the entries about one top-level znode and its subtree, in bytes} */
  public int bytesMax() {
    return bytesMax;
  }

  /**
   * {@return the folder of a subject} It contains the entries, and the folders of child subjects.
   *
   * @param subject an absolute path
   */
  public String folder(String subject) {
    return absolute(root, subject);
  }

  /**
   * {@return the path of an entry}
   *
   * @param subject an absolute path
   * @param name distinguishes the entries of the subject
   */
  public String entry(String subject, String name) {
    return folder(subject) + ENTRY + name;
  }

  /**
   * {@return the path of the policy for a subtree} Every client can read it, because it also binds
   * writers that may not read the subject.
   *
   * @param subject an absolute path
   */
  public static String policyOf(String subject) {
    return POLICIES.entry(subject, "policy");
  }

  /**
   * {@return the absolute form of a client's path}
   *
   * @param namespace the namespace of the client; the root for none
   * @param path a path in that namespace
   */
  public static String absolute(String namespace, String path) {
    return ConfigZnodes.pathOf(namespace, path.substring(1));
  }

  /**
   * {@return whether a path is {@link #AREA} or below it}
   *
   * @param path any path
   */
  public static boolean contains(String path) {
    return ZnodePath.isInSubtree(path, AREA);
  }

  /**
   * {@return the mirror that contains a path; null if there is none}
   *
   * @param path any path
   */
  public static @Nullable Mirror of(String path) {
    if (contains(path)) {
      for (Mirror mirror : values()) {
        if (ZnodePath.isInSubtree(path, mirror.root)) {
          return mirror;
        }
      }
    }
    return null;
  }

  /**
   * {@return whether a path names an entry}
   *
   * @param path any path
   */
  public static boolean isEntry(String path) {
    return of(path) != null && path.startsWith(ENTRY, path.lastIndexOf('/'));
  }

  /**
   * {@return the name that {@link #entry} got}
   *
   * @param entry the path of an entry
   */
  public static String nameOf(String entry) {
    return entry.substring(entry.lastIndexOf('/') + ENTRY.length());
  }

  /**
   * {@return the subject of an entry or a folder; any other path itself}
   *
   * @param path any path
   */
  public static String subjectOf(String path) {
    if (!contains(path)) {
      return path;
    }
    String folder = isEntry(path) ? ZnodePath.parent(path) : path;
    int start = folder.indexOf('/', AREA.length() + 1);
    return start < 0 ? ZnodePath.ROOT : folder.substring(start);
  }
}
