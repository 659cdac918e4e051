/** Tests of the import of ZooKeeper's data, with files that a real ZooKeeper has written. */
package io.quorate.server.zookeeper.migration;
