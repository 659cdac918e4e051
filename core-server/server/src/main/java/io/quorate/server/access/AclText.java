package io.quorate.server.access;

import io.quorate.data.Acl;
import io.quorate.data.Identity;
import java.util.List;
import java.util.stream.Stream;

/**
 * Access control lists as text: {@code SCHEME:ID:PERMISSIONS,...}, where the permissions are some
 * of the letters {@code cdrwa} (create, delete, read, write, admin) or none, such as {@code
 * world:anyone:r,digest:ann:<hash>:cdrwa}. The id may contain colons and commas.
 */
public final class AclText {
  private static final String LETTERS = "cdrwa";
  private static final int[] BITS = {Acl.CREATE, Acl.DELETE, Acl.READ, Acl.WRITE, Acl.ADMIN};

  private AclText() {}

  /** Returns the text of one entry. It includes the hash of a digest identity. */
  public static String of(Acl entry) {
    StringBuilder text = new StringBuilder(entry.identity().text()).append(':');
    for (int i = 0; i < BITS.length; i++) {
      if (entry.allows(BITS[i])) {
        text.append(LETTERS.charAt(i));
      }
    }
    return text.toString();
  }

  /** Parses a list; {@link IllegalArgumentException} if the text is invalid. */
  public static List<Acl> parse(String text) {
    return Stream.of(text.split("(?<=:[a-z]{0,16}),", -1)).map(AclText::parseEntry).toList();
  }

  /** Parses one entry; {@link IllegalArgumentException} if the text is invalid. */
  private static Acl parseEntry(String entry) {
    int first = entry.indexOf(':');
    int last = entry.lastIndexOf(':');
    if (first < 1 || last == first) {
      throw new IllegalArgumentException("expected SCHEME:ID:PERMISSIONS, found \"" + entry + "\"");
    }
    Identity identity = new Identity(entry.substring(0, first), entry.substring(first + 1, last));
    return new Acl(permissions(entry.substring(last + 1)), identity);
  }

  private static int permissions(String letters) {
    int permissions = 0;
    for (char letter : letters.toCharArray()) {
      int index = LETTERS.indexOf(letter);
      if (index < 0) {
        throw new IllegalArgumentException(
            "expected permissions out of " + LETTERS + ", found \"" + letters + "\"");
      }
      permissions |= BITS[index];
    }
    return permissions;
  }
}
