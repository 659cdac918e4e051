package io.quorate.data.internal;

import io.quorate.data.Acl;
import io.quorate.data.Identity;
import java.util.List;

/** Computes the size of texts in messages. */
public final class Utf8Size {
  /** The largest size of the tag and the length of a text, in bytes. */
  private static final int FIXED_BYTES = 8;

  private Utf8Size() {}

  /** Returns the number of UTF-8 bytes; a surrogate counts as three. */
  public static long of(String text) {
    long length = text.length();
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      length += c < 0x80 ? 0 : c < 0x800 ? 1 : 2;
    }
    return length;
  }

  /** Returns the largest size of an identity in a message, in bytes. */
  public static long of(Identity identity) {
    return of(List.of(identity.scheme(), identity.id()));
  }

  /** Returns the largest size of an entry of an ACL in a message, in bytes. */
  public static long of(Acl entry) {
    return FIXED_BYTES + of(entry.identity());
  }

  /** Returns the largest size of a list of texts, in bytes. */
  public static long of(Iterable<String> texts) {
    long length = 0;
    for (String text : texts) {
      length += FIXED_BYTES + of(text);
    }
    return length;
  }
}
