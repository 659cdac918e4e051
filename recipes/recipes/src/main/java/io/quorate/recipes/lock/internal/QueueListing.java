package io.quorate.recipes.lock.internal;

import io.quorate.client.Znode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The children of a queue's directory, as a request has read them.
 *
 * @param directory the queue's own znode, if the request stores something there
 * @param atOneZxid whether the names and the directory are from the same state
 */
public record QueueListing(List<String> names, @Nullable Znode directory, boolean atOneZxid) {}
