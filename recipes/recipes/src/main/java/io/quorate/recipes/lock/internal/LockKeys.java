package io.quorate.recipes.lock.internal;

import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.internal.znodes.RecipePaths;
import java.util.HexFormat;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Turns the key of a lock into the name of a znode. Different keys get different names, and no name
 * has a meaning to a recipe. Most keys stay as they are, so a client that knows only paths can take
 * the same lock.
 *
 * <p>Processes with different encodings would not exclude each other, so it must never change.
 */
public final class LockKeys {
  private static final int UNHASHED_CHARS_MAX = 250;
  private static final int CHARS_BEFORE_HASH = 100;

  /** The default text of an object, for example inside the text of a list. */
  private static final Pattern IDENTITY = Pattern.compile("[A-Z]\\w*;?@\\p{XDigit}{5,8}(?![\\w.])");

  private LockKeys() {}

  /**
   * Returns the text that identifies a key in every process.
   *
   * @throws IllegalArgumentException if the key has no such text
   */
  public static String text(@Nullable Object key) {
    String text = key == null ? "" : key.toString();
    if (key == null || text.isEmpty() || showsIdentity(key, text)) {
      throw new IllegalArgumentException(
          "Expected a lock key whose text is not empty and is the same in every process, found '%s'."
              .formatted(key));
    }
    return text;
  }

  private static boolean showsIdentity(Object key, String text) {
    return !(key instanceof CharSequence)
        && (text.startsWith(key.getClass().getName() + "@") || IDENTITY.matcher(text).find());
  }

  /**
   * Returns the name of a key's znode.
   *
   * @throws IllegalArgumentException if the key has no {@link #text}
   */
  public static String name(@Nullable Object key) {
    String text = text(key);
    StringBuilder escaped = new StringBuilder();
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      // The znodes that recipes use for themselves begin with a dot or a tilde.
      if (c == '%' || !ZnodePath.isValid("/x" + c) || (i == 0 && (c == '.' || c == '~'))) {
        escaped.append(escape(c));
      } else {
        escaped.append(c);
      }
    }
    String name = escaped.toString();
    if (name.length() > UNHASHED_CHARS_MAX) {
      // No escaped text contains %%, so a short key cannot imitate a long one.
      name = name.substring(0, CHARS_BEFORE_HASH) + "%%" + RecipePaths.sha256(name);
    }
    int last = name.length() - 1;
    return RequestNames.isReserved(name)
        ? name.substring(0, last) + escape(name.charAt(last))
        : name;
  }

  /** Escapes UTF-16 code units, because UTF-8 cannot represent an unpaired surrogate. */
  private static String escape(char c) {
    HexFormat hex = HexFormat.of().withUpperCase();
    return c <= 0xFF ? "%" + hex.toHexDigits((byte) c) : "%u" + hex.toHexDigits(c);
  }
}
