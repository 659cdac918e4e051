/**
 * Sends the same requests to Quorate and to a real ZooKeeper, and compares the answers. Start with
 * {@link io.quorate.server.zookeeper.DifferentialTest}.
 */
@NullMarked
package io.quorate.server.zookeeper;

import org.jspecify.annotations.NullMarked;
