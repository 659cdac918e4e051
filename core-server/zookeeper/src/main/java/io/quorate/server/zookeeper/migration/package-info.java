/**
 * Imports the data of a ZooKeeper server from its files, and writes such files.
 *
 * <p>Start with {@link io.quorate.server.zookeeper.migration.ZooKeeperData}, which reads the files,
 * and {@link io.quorate.server.zookeeper.migration.StateImport}, which converts the data. {@link
 * io.quorate.server.zookeeper.migration.HandBack} is the way back.
 */
@NullMarked
package io.quorate.server.zookeeper.migration;

import org.jspecify.annotations.NullMarked;
