package io.quorate.client;

import io.quorate.data.ZnodeStat;
import org.jspecify.annotations.Nullable;

/**
 * The data and the stat of a znode.
 *
 * @param data a copy that belongs to the caller; null if the znode has null data
 * @param stat the stat of the znode
 * @param zxid the state of the tree that the server answered from; the time of the last change is
 *     {@code stat.mzxid()}
 */
public record Znode(byte @Nullable [] data, ZnodeStat stat, long zxid) {}
