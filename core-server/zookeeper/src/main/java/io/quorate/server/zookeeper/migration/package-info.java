/**
 * Imports the data of a ZooKeeper server from its files, and writes such files.
 *
 * <p>Start with {@link io.quorate.server.zookeeper.migration.ZooKeeperData}, which reads the files,
 * and {@link io.quorate.server.zookeeper.migration.StateImport}, which converts the data. {@link
 * io.quorate.server.zookeeper.migration.HandBack} is the way back.
 *
 * <p>Since 3.6, ZooKeeper writes a digest of its tree into each transaction. The import computes
 * the same digest, which reveals a server whose data differs from its leader's. The digest does not
 * cover sessions, ACL entries or the znodes below {@code /zookeeper}. Without a digest, the import
 * warns and continues. ADR 0013 explains the design.
 */
@NullMarked
package io.quorate.server.zookeeper.migration;

import org.jspecify.annotations.NullMarked;
