/**
 * Quorate beside a real ZooKeeper server: the same requests, the same answers. Starting point:
 * {@link io.quorate.server.zookeeper.DifferentialTest}.
 */
@NullMarked
package io.quorate.server.zookeeper;

import org.jspecify.annotations.NullMarked;
