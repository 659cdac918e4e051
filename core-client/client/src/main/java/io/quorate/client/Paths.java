package io.quorate.client;

import io.quorate.data.CreateMode;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ZnodePath;

/** Checks the paths of callers, and converts them to and from the namespace of the client. */
final class Paths {
  /** The path of the namespace; empty if there is none. */
  private final String prefix;

  Paths(String namespace) {
    String valid = valid(namespace);
    this.prefix = valid.equals(ZnodePath.ROOT) ? "" : valid;
  }

  /** The longest path that servers accept, in UTF-16 code units. */
  static final int CHARS_MAX = 1 << 16;

  static String valid(String path) {
    if (path.length() > CHARS_MAX) {
      throw new IllegalArgumentException(
          "expected a path of at most %d characters, found %d: '%s...'"
              .formatted(CHARS_MAX, path.length(), path.substring(0, 40)));
    }
    String problem = ZnodePath.problemWith(path);
    if (problem != null) {
      throw new IllegalArgumentException("'%s' is not a znode path: %s".formatted(path, problem));
    }
    return path;
  }

  /** Checks the path of a new znode. For sequential modes, it may end in a slash. */
  static String validToCreate(String path, CreateMode mode) {
    if (mode.isSequential()) {
      valid(path + "0");
      return path;
    }
    return valid(path);
  }

  /** Checks the size of a page. */
  static int validLimit(int limit) {
    if (limit < 1 || limit > QuorateClient.PAGE_MAX) {
      throw new IllegalArgumentException(
          "expected a page limit from 1 to " + QuorateClient.PAGE_MAX + ", found " + limit);
    }
    return limit;
  }

  boolean isRoot() {
    return prefix.isEmpty();
  }

  /** Returns the path of the namespace; the root if there is none. */
  String root() {
    return prefix.isEmpty() ? ZnodePath.ROOT : prefix;
  }

  /** Converts a path of the caller to the path on the server. */
  String inside(String path) {
    if (prefix.isEmpty() || Attachments.contains(path)) {
      return path;
    }
    return path.equals(ZnodePath.ROOT) ? prefix : prefix + path;
  }

  /**
   * Converts the common start of several paths. It always ends the namespace with a slash, because
   * {@code /shop} would also match {@code /shopping}.
   */
  String insidePrefix(String start) {
    return prefix.isEmpty() ? start : prefix + (start.isEmpty() ? ZnodePath.ROOT : start);
  }

  /** Converts a path on the server to the path of the caller. */
  String outside(String path) {
    if (prefix.isEmpty() || Attachments.contains(path)) {
      return path;
    }
    if (!path.startsWith(prefix)
        || (path.length() > prefix.length() && path.charAt(prefix.length()) != '/')) {
      throw new IllegalStateException(
          "the server sent the path '%s' outside the namespace '%s'".formatted(path, prefix));
    }
    return path.length() == prefix.length() ? ZnodePath.ROOT : path.substring(prefix.length());
  }

  /** Returns the same result with the paths of the caller. */
  OpResult outside(OpResult result) {
    return prefix.isEmpty() ? result : result.withPaths(this::outside);
  }
}
