package io.quorate.recipes.lock.internal;

import io.quorate.client.Znode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The children of a queue's directory, as a request has read them.
 *
 * @param directory the queue's own znode, if the request stores something there
 * @param atOneZxid whether the names and the directory are from the same state
 * @param extent the part of the queue that is certainly among the names
 */
public record QueueListing(
    List<String> names, @Nullable Znode directory, boolean atOneZxid, Extent extent) {
  /** Creates a listing of the whole queue. */
  public QueueListing(List<String> names, @Nullable Znode directory, boolean atOneZxid) {
    this(names, directory, atOneZxid, Extent.ALL);
  }
}
