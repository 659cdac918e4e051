package io.quorate.recipes;

import io.quorate.client.Znode;
import io.quorate.client.ZnodeEvent;
import org.jspecify.annotations.Nullable;

/**
 * A znode that was created, deleted or changed.
 *
 * @param path the path of the znode
 * @param was the znode before; null if it did not exist
 * @param now the znode after; null if it was deleted. A different {@code stat.czxid()} means that
 *     it was deleted and created again
 */
public record ZnodeChange(String path, @Nullable Znode was, @Nullable Znode now) {

  /** {@return CREATED, DELETED or DATA_CHANGED} */
  public ZnodeEvent.Type type() {
    if (was == null) {
      return ZnodeEvent.Type.CREATED;
    }
    return now == null ? ZnodeEvent.Type.DELETED : ZnodeEvent.Type.DATA_CHANGED;
  }

  /**
   * {@return whether the data was written, or the znode was created or deleted}
   *
   * @param was the znode before; null if it did not exist
   * @param now the znode after; null if it does not exist
   */
  public static boolean isOne(@Nullable Znode was, @Nullable Znode now) {
    if (was == null || now == null) {
      return was != null || now != null;
    }
    return was.stat().mzxid() != now.stat().mzxid() || was.stat().czxid() != now.stat().czxid();
  }
}
