package io.quorate.recipes.internal.report;

import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.data.Identity;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.Codec;
import io.quorate.recipes.CodecException;
import io.quorate.recipes.internal.ZnodeReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads the attachments of one topic. One that cannot be decoded is left out. All subjects are
 * absolute paths, see {@link Attachments#absolute}.
 *
 * @param <T> the type of their data
 */
public record Reports<T>(Attachments topic, Codec<T> codec) {
  private static final int NAME_CHARS_MAX = 100;
  private static final int AUTHOR_CHARS_MAX = 64;

  /**
   * A report with its znode.
   *
   * @param author the identity that the servers have seen
   */
  public record Filed<T>(String path, String author, T value, ZnodeStat stat) {
    /**
     * Returns the name that a process gives itself, with its login, as in {@code pod-1
     * [user:shop]}. Each client can claim any name, so only the login tells who has written the
     * report.
     */
    public String signed(String claim) {
      boolean isShown = !author.startsWith(Identity.IP + ":");
      String login = isShown ? " [" + cut(author, AUTHOR_CHARS_MAX) + "]" : "";
      return cut(claim.replace('[', '(').replace(']', ')'), NAME_CHARS_MAX - login.length())
          + login;
    }

    private static String cut(String text, int charsMax) {
      return text.length() > charsMax ? text.substring(0, charsMax - 3) + "..." : text;
    }

    /** Returns the session that has written the report. No other session can change it. */
    public long session() {
      return stat.ephemeralOwner();
    }

    public String subject() {
      return Attachments.subjectOf(path);
    }
  }

  /** Reads the first {@code max} reports about a subject. */
  public List<Filed<T>> read(ZnodeReader tree, String subject, int max) {
    String folder = topic.folder(subject);
    tree.prefetch(folder, max);
    return tree
        .page(folder, ZnodePath.HIDDEN_PREFIX, Math.min(max, QuorateClient.PAGE_MAX))
        .stream()
        .map(name -> ZnodePath.child(folder, name))
        .filter(Attachments::isEntry)
        .flatMap(path -> get(tree, path).stream())
        .toList();
  }

  /** Reads the reports about a subject and about all paths below it. */
  public List<Filed<T>> readBelow(ZnodeReader tree, String subject) {
    String folder = topic.folder(subject);
    tree.prefetch(folder, Integer.MAX_VALUE);
    List<Filed<T>> found = new ArrayList<>();
    for (String name : tree.children(folder)) {
      String path = ZnodePath.child(folder, name);
      if (Attachments.isEntry(path)) {
        get(tree, path).ifPresent(found::add);
      } else {
        found.addAll(readBelow(tree, ZnodePath.child(subject, name)));
      }
    }
    return found;
  }

  private Optional<Filed<T>> get(ZnodeReader tree, String path) {
    Znode znode = tree.get(path);
    return znode == null
        ? Optional.empty()
        : tree.once(List.of(this, path), () -> decode(path, znode));
  }

  /** Returns empty for a missing znode, for a folder, and for invalid data. */
  public Optional<Filed<T>> decode(String path, @Nullable Znode znode) {
    if (znode == null) {
      return Optional.empty();
    }
    Attachments.Signed content = Attachments.Signed.of(znode.data());
    return decode(codec, content.data())
        .map(value -> new Filed<>(path, content.author(), value, znode.stat()));
  }

  /** Returns the data that the author of an attachment has written. */
  public static byte @Nullable [] dataOf(Znode attachment) {
    return Attachments.Signed.of(attachment.data()).data();
  }

  /** Returns empty for missing data, and for invalid data of another client. */
  public static <V> Optional<V> decode(Codec<V> codec, byte @Nullable [] data) {
    try {
      return Optional.ofNullable(data).map(codec::decode);
    } catch (CodecException e) {
      return Optional.empty();
    }
  }
}
