/**
 * Replaces a running ZooKeeper ensemble. {@link io.quorate.server.zookeeper.standby.Standby} has
 * the steps, and ADR 0050 the reasons.
 */
@NullMarked
package io.quorate.server.zookeeper.standby;

import org.jspecify.annotations.NullMarked;
