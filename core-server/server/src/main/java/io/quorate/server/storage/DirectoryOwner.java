package io.quorate.server.storage;

import io.quorate.server.replication.Membership;

/**
 * The server that a data directory belongs to.
 *
 * @param membership the newest one that the server knows to be committed
 */
public record DirectoryOwner(int id, Membership membership) {}
