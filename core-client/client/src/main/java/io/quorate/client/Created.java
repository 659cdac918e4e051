package io.quorate.client;

import io.quorate.data.ZnodeStat;

/**
 * The result of a create.
 *
 * @param path the path of the znode, including the digits of sequential modes
 * @param stat its {@code czxid} distinguishes this znode from later ones with the same path, and
 *     can serve as a fencing token
 */
public record Created(String path, ZnodeStat stat) {}
