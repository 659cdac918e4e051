package io.quorate.client;

import java.time.Duration;

/**
 * The conditions under which the ensemble deletes a znode that has no children. For the owner of an
 * ephemeral znode, see {@link io.quorate.data.ZnodeStat#ephemeralOwner}.
 *
 * @param container whether the znode is deleted some time after its last child
 * @param ttl the time to live after the last change of the data; zero for none
 * @param expiresAtMillis the expiry by the leader's clock, in milliseconds since 1970 UTC; 0 for
 *     none. Unlike the field of the stat, it does not include the time to live
 * @param sessionTimeout the granted timeout of the session that owns an ephemeral znode; zero for
 *     other znodes
 */
public record ZnodeLifetime(
    boolean container, Duration ttl, long expiresAtMillis, Duration sessionTimeout) {}
