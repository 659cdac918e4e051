package io.quorate.recipes.internal.znodes;

import io.quorate.data.internal.ZnodePath;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Objects;

/** Checks paths and names that recipes are given; what they refuse says why. */
public final class RecipePaths {
  /** Longest name, in UTF-16 code units. */
  public static final int NAME_CHARS_MAX = 255;

  /** Child that keeps a container which stores a value. */
  static final String KEPT = ".kept";

  /** Begins the names of the children by which a client finds out whether its write succeeded. */
  public static final String RECEIPT = ".receipt-";

  private RecipePaths() {}

  /** Whether recipes use a znode of this name for themselves. No recipe shows it to its users. */
  public static boolean isInternal(String name) {
    return name.equals(KEPT) || name.startsWith(RECEIPT);
  }

  /** Refuses what can't be the path of {@code what}; returns it. */
  public static String valid(String path, String what) {
    Objects.requireNonNull(path, "path");
    String problem =
        path.equals(ZnodePath.ROOT) ? "the root can't be " + what : ZnodePath.problemWith(path);
    if (problem != null) {
      throw new IllegalArgumentException("path of " + what + ": " + problem + ": '" + path + "'");
    }
    return path;
  }

  /** As {@link #valid}, but also accepts the root. */
  public static String validOrRoot(String path, String what) {
    return path.equals(ZnodePath.ROOT) ? path : valid(path, what);
  }

  /**
   * Refuses what can't be the name of a znode; returns it.
   *
   * @param what is named so, for the message
   */
  public static String validName(String name, String what) {
    Objects.requireNonNull(name, what);
    String problem =
        name.isEmpty()
            ? "it is empty"
            : name.indexOf('/') >= 0
                ? "it contains a /"
                : name.length() > NAME_CHARS_MAX
                    ? "it has " + name.length() + " characters, at most " + NAME_CHARS_MAX
                    : ZnodePath.problemWith("/" + name);
    if (problem != null) {
      throw new IllegalArgumentException(what + ": " + problem + ": '" + name + "'");
    }
    return name;
  }

  /** Returns the SHA-256 hash of a path or of names, in hexadecimal digits. */
  public static String sha256(String text) {
    try {
      return HexFormat.of()
          .formatHex(
              MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }
}
