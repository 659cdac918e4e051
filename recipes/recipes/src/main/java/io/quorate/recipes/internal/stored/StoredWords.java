package io.quorate.recipes.internal.stored;

import java.util.Locale;

/**
 * Stores the constants of a public enum as words such as {@code rolled-back}, so that no stored
 * record contains a type of the API.
 */
public final class StoredWords {
  /** Makes the record whose constructor throws it count as one of a newer build. */
  static final class UnknownWordException extends IllegalArgumentException {
    final String word;

    UnknownWordException(String word) {
      super("The word '" + word + "' is unknown.");
      this.word = word;
    }
  }

  private StoredWords() {}

  public static String of(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Returns the constant of a word, or throws an {@link IllegalArgumentException}. */
  public static <E extends Enum<E>> E parse(Class<E> type, String word) {
    try {
      return Enum.valueOf(type, word.toUpperCase(Locale.ROOT).replace('-', '_'));
    } catch (IllegalArgumentException e) {
      throw new UnknownWordException(word);
    }
  }
}
