/**
 * Replaces a running ZooKeeper ensemble. {@link io.quorate.server.zookeeper.standby.Standby} has
 * the steps, and ADR 0050 the reasons.
 *
 * <p>{@code TakeoverTest} measures the outage. The properties {@code quorate.znodes} and {@code
 * quorate.sessionMillis} in {@code quorate.test.jvmArgs} set the size of the tree and the session
 * timeout.
 */
@NullMarked
package io.quorate.server.zookeeper.standby;

import org.jspecify.annotations.NullMarked;
