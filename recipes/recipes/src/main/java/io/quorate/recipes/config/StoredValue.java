package io.quorate.recipes.config;

import io.quorate.data.ZnodeStat;

/**
 * A value as it is stored. Do not change the array.
 *
 * @param data the bytes of the value
 * @param stat the stat of its znode
 * @param release the release that wrote it; 0 if it was last changed outside a release, or if the
 *     history no longer has that change
 */
public record StoredValue(byte[] data, ZnodeStat stat, long release) {}
