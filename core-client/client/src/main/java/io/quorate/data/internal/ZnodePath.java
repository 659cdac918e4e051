package io.quorate.data.internal;

import io.quorate.data.CreateMode;
import org.jspecify.annotations.Nullable;

/**
 * Validates and splits the paths of znodes. A path is a plain {@code String}.
 *
 * <p>The rules are those of ZooKeeper. A path starts with {@code /} and does not end with it,
 * except for the root {@code /}. No component is empty, {@code .} or {@code ..}. The code units
 * U+0000 to U+001F, U+007F to U+009F, U+D800 to U+F8FF and U+FFF0 to U+FFFF are not allowed.
 */
public final class ZnodePath {
  /** The path of the root. */
  public static final String ROOT = "/";

  /**
   * Begins the names that ZooKeeper's clients do not see in listings and events. Their libraries
   * can fail on a child that they do not know.
   */
  public static final String HIDDEN_PREFIX = ".quorate-";

  /** The name of the folder for missing znodes, see {@link CreateMode#EPHEMERAL_TTL}. */
  public static final String MISSING = HIDDEN_PREFIX + "missing";

  private ZnodePath() {}

  /**
   * {@return whether a name, or any name in a path, begins with {@link #HIDDEN_PREFIX}}
   *
   * @param path a name or a path
   */
  public static boolean isHidden(String path) {
    return path.startsWith(HIDDEN_PREFIX) || path.contains("/" + HIDDEN_PREFIX);
  }

  /**
   * {@return why a path is invalid; null if it is valid}
   *
   * @param path any text
   */
  public static @Nullable String problemWith(String path) {
    if (path.isEmpty() || path.charAt(0) != '/') {
      return "a path starts with /";
    }
    if (path.length() == 1) {
      return null;
    }
    if (path.charAt(path.length() - 1) == '/') {
      return "a path does not end in /";
    }
    int start = 1;
    for (int i = 1; i <= path.length(); i++) {
      char c = i < path.length() ? path.charAt(i) : '/';
      if (c == '/') {
        if (i == start) {
          return "empty component at index " + start;
        }
        if (i - start <= 2 && path.charAt(start) == '.' && path.charAt(i - 1) == '.') {
          return "relative component at index " + start;
        }
        start = i + 1;
      } else if (isForbidden(c)) {
        return "character U+" + Integer.toHexString(c) + " at index " + i;
      }
    }
    return null;
  }

  /**
   * {@return whether a path is valid}
   *
   * @param path any text
   */
  public static boolean isValid(String path) {
    return problemWith(path) == null;
  }

  /**
   * {@return the parent of a path}
   *
   * @param path a valid path
   * @throws IllegalArgumentException if the path is the root or relative
   */
  public static String parent(String path) {
    int slash = path.lastIndexOf('/');
    if (path.length() < 2 || slash < 0) {
      throw new IllegalArgumentException("expected a path below the root, found '" + path + "'");
    }
    return slash == 0 ? ROOT : path.substring(0, slash);
  }

  /**
   * {@return the last component of a path; empty for the root}
   *
   * @param path a valid path
   */
  public static String name(String path) {
    return path.substring(path.lastIndexOf('/') + 1);
  }

  /**
   * {@return the path of a child}
   *
   * @param parent the path of the parent
   * @param name the name of the child
   */
  public static String child(String parent, String name) {
    return parent.equals(ROOT) ? ROOT + name : parent + "/" + name;
  }

  /**
   * {@return whether a path is {@code root} or lies below it}
   *
   * @param path a valid path
   * @param root the path of the subtree's root
   */
  public static boolean isInSubtree(String path, String root) {
    return path.startsWith(root)
        && (root.equals(ROOT)
            || path.length() == root.length()
            || path.charAt(root.length()) == '/');
  }

  /** Returns a path relative to a root at or above it; empty for the root itself. */
  public static String keyOf(String root, String path) {
    return path.equals(root) ? "" : path.substring(child(root, "").length());
  }

  /** Returns the path that has this {@linkplain #keyOf key}. */
  public static String pathOf(String root, String key) {
    return key.isEmpty() ? root : child(root, key);
  }

  private static boolean isForbidden(char c) {
    return c < 0x7F ? c <= 0x1F : c <= 0x9F || (c >= 0xD800 && c <= 0xF8FF) || c >= 0xFFF0;
  }
}
