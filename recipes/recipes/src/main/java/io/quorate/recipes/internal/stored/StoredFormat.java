package io.quorate.recipes.internal.stored;

import io.quorate.recipes.UnreadableRecordException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One kind of stored record. It decides which versions this build reads, and words each refusal.
 *
 * @param what precedes the path in a message, as in "The policy of"
 * @param version the newest version that this build can read
 * @param remedy a sentence that says how to get rid of a damaged record. {@code PATH} stands for
 *     its path
 */
public record StoredFormat(String what, int version, String remedy) {
  /** The field with the version. Hand-written instances use "version" for their own purposes. */
  public static final String VERSION = "formatVersion";

  /** Another client has written the data that a reason quotes. */
  private static final int REASON_CHARS_MAX = 150;

  private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}]++");

  /**
   * Checks the version of a record.
   *
   * @param found the text of the field {@link #VERSION}; null if the record has none
   * @throws UnreadableRecordException unless this build can read that version
   */
  public void requireSupported(String path, @Nullable String found) {
    if (found == null) {
      return;
    }
    if (!found.matches("[1-9]\\d{0,8}")) {
      throw damaged(path, "its version is '" + found + "'", null);
    }
    if (Integer.parseInt(found) > version) {
      String supported = version == 1 ? "version 1" : "versions 1 to " + version;
      throw newer(path, "has version " + found + ", but this process supports only " + supported);
    }
  }

  /** Refuses a state that this build does not know. Damage rarely produces a well-formed word. */
  public UnreadableRecordException unknown(String path, String word) {
    return newer(path, "has the value '" + quote(word) + "', which this process does not know");
  }

  /**
   * Refuses a record that only a newer build can have written.
   *
   * @param finding continues the sentence after the path
   */
  public UnreadableRecordException newer(String path, String finding) {
    return new UnreadableRecordException(
        "%s %s %s. Upgrade this process.".formatted(what, path, finding), path, true, null);
  }

  /** Refuses data that no supported version allows. */
  public UnreadableRecordException damaged(String path, String reason, @Nullable Throwable cause) {
    String message =
        "%s %s cannot be read: %s. %s"
            .formatted(
                what, path, quote(reason.replaceFirst("\\.$", "")), remedy.replace("PATH", path));
    return new UnreadableRecordException(message, path, false, cause);
  }

  private static String quote(String text) {
    String cut =
        text.length() > REASON_CHARS_MAX ? text.substring(0, REASON_CHARS_MAX) + "..." : text;
    return UNPRINTABLE.matcher(cut).replaceAll(" ");
  }
}
