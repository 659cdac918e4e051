package io.quorate.data.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rule that only transactions of some kinds change the data in a subtree. It is an attachment,
 * which has the scope and the kinds in its first line, as in {@code all import repair}.
 *
 * <p>A protection prevents mistakes. It is no permission, because each client chooses the {@link
 * WriteOp.Label} of its transactions.
 *
 * @param coversAll false if it covers only the znodes whose history is on
 * @param kinds the accepted kinds
 * @param note any text for other clients, which the servers ignore
 */
public record Protection(boolean coversAll, List<String> kinds, String note) {
  /** The only topic that the servers read. */
  public static final Attachments ALL =
      new Attachments(Attachments.Permission.ADMIN, "protections");

  private static final String ONLY_RECORDED = "recorded";

  /** Returns the path of the protection of a subtree, whose path is absolute. */
  public static String pathOf(String subject) {
    return ALL.entry(subject, "protection");
  }

  /** Reads the data that a client has written. A damaged protection covers all znodes. */
  public static Protection decode(byte @Nullable [] data) {
    String[] lines = (data == null ? "" : new String(data, UTF_8)).split("\n", 2);
    List<String> words = List.of(lines[0].split(" ", -1));
    return new Protection(
        !words.get(0).equals(ONLY_RECORDED),
        words.subList(1, words.size()),
        lines.length < 2 ? "" : lines[1]);
  }

  /** Returns the data that a client writes. */
  public byte[] encode() {
    return ((coversAll ? "all" : ONLY_RECORDED) + " " + String.join(" ", kinds) + "\n" + note)
        .getBytes(UTF_8);
  }
}
