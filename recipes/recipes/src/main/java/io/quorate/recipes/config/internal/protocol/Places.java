package io.quorate.recipes.config.internal.protocol;

import io.quorate.data.internal.Attachments;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.internal.report.Topics;
import java.util.List;
import java.util.stream.Stream;

/** The paths of the znodes of rollouts, for a client with a namespace. */
public record Places(String namespace) {
  /** Follows the id in the name of an {@link Order}. The id alone names the new data. */
  public static final String ORDER = ".order";

  /** Follows the id, and precedes a stage. Deleting such a znode approves the stage. */
  public static final String GATE = ".gate-";

  /** Returns the id of the rollout of an order. */
  public static String idOf(String order) {
    String name = Attachments.nameOf(order);
    return name.substring(0, name.length() - ORDER.length());
  }

  public String absolute(String path) {
    return Attachments.absolute(namespace, path);
  }

  /** Returns a path for this client. All paths outside its namespace become the root. */
  public String relative(String absolute) {
    return "/"
        + (ZnodePath.isInSubtree(absolute, namespace) ? ZnodePath.keyOf(namespace, absolute) : "");
  }

  public String candidates(String path) {
    return Topics.CANDIDATES.folder(absolute(path));
  }

  public String entry(String path, String name) {
    return Topics.CANDIDATES.entry(absolute(path), name);
  }

  /**
   * Returns the absolute paths of a znode and its ancestors without the root, the nearest first.
   */
  public List<String> upwards(String path) {
    return Stream.iterate(absolute(path), at -> !at.equals(ZnodePath.ROOT), ZnodePath::parent)
        .toList();
  }

  /** Returns a path for a message. It stays absolute if it is outside the namespace. */
  public String shown(String absolute) {
    return ZnodePath.isInSubtree(absolute, namespace) ? relative(absolute) : absolute;
  }
}
