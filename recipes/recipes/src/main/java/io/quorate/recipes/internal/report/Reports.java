package io.quorate.recipes.internal.report;

import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.data.Identity;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.UnreadableRecordException;
import io.quorate.recipes.internal.stored.RecordCodec;
import io.quorate.recipes.internal.stored.StoredJson;
import io.quorate.recipes.internal.znodes.ZnodeReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads the attachments of one topic. All subjects are absolute paths, see {@link
 * Attachments#absolute}.
 *
 * @param <T> the type of their data
 * @param standIn returns the value that takes the place of an unreadable report, so that its author
 *     stays visible
 */
public record Reports<T>(Attachments topic, RecordCodec<T> codec, Function<Unreadable, T> standIn) {
  private static final int NAME_CHARS_MAX = 100;
  private static final int AUTHOR_CHARS_MAX = 64;

  /**
   * A report with its znode.
   *
   * @param author the identity that the servers have seen
   * @param problem why the value is only a stand-in; empty if the report can be read
   */
  public record Filed<T>(String path, String author, T value, ZnodeStat stat, String problem) {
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

  /** A report that is damaged, or has a newer version. */
  public static final class Unreadable {
    private final String path;
    private final String problem;
    private final byte @Nullable [] data;

    private Unreadable(String path, String problem, byte @Nullable [] data) {
      this.path = path;
      this.problem = problem;
      this.data = data;
    }

    public String path() {
      return path;
    }

    /** Returns what cannot be read, and what to do. */
    public String problem() {
      return problem;
    }

    /** Returns a field that only describes the author, or a default if the data has none. */
    public String text(String field, String otherwise) {
      return Objects.requireNonNullElse(StoredJson.peek(data, field), otherwise);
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

  /** Returns empty for a missing znode, for a folder, and after {@link Report#leave}. */
  public Optional<Filed<T>> decode(String path, @Nullable Znode znode) {
    if (znode == null || !Attachments.isEntry(path)) {
      return Optional.empty();
    }
    Attachments.Signed content = Attachments.Signed.of(znode.data());
    byte[] data = content.data();
    if (data != null && data.length == 0) {
      return Optional.empty();
    }
    try {
      T value = codec.decode(Attachments.subjectOf(path), data);
      return Optional.of(new Filed<>(path, content.author(), value, znode.stat(), ""));
    } catch (UnreadableRecordException e) {
      String problem = String.valueOf(e.getMessage());
      T value = standIn.apply(new Unreadable(path, problem, data));
      return Optional.of(new Filed<>(path, content.author(), value, znode.stat(), problem));
    }
  }

  /** Returns the data that the author of an attachment has written. */
  public static byte @Nullable [] dataOf(Znode attachment) {
    return Attachments.Signed.of(attachment.data()).data();
  }
}
