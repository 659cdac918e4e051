package io.quorate.server.zookeeper.migration;

/**
 * What a server can observe about its directories and those of ZooKeeper. Most facts have a path.
 */
public enum DirectoryFact {
  /** The server's {@code data.dir}, which need not exist. */
  DATA_DIR,
  /** That directory has a log or a snapshot. */
  HISTORY,
  /** A purge of Debian's package zookeeper would delete that directory. */
  PURGEABLE,
  CONTAINER,
  /** ZooKeeper's {@code dataDir}. */
  ZOOKEEPER_DIR,
  /** ZooKeeper's directories have a log or a snapshot. */
  ZOOKEEPER_DATA,
  FENCE,
  /** A directory that may have data. */
  UNREADABLE,
  /** The directory for the fence. */
  UNWRITABLE,
  /** The id of the user who owns the unreadable or unwritable directory. */
  OWNER,
  /** The directories that each have the data of a server. */
  SEVERAL,
  /** A directory of the user's volume that an anonymous volume covers. */
  HIDDEN,
  /** The mount point of the user's volume. */
  HIDDEN_VOLUME,
  /** A directory with data of Quorate, on another volume than the data of ZooKeeper. */
  OTHER_HOME,
  /** The data is that of a member of an ensemble, but the configuration has no other server. */
  LONE_MEMBER,
  /** A directory with data of a server, which the {@code zoo.cfg} does not name. */
  MISSED,
  /** Another data directory of Quorate, inside those of ZooKeeper. */
  FORMER,
  /** ZooKeeper has run, but its {@code dataLogDir} has no files. */
  MISSING_LOG,
  /** A directory of ZooKeeper that may be on a missing disk, or behind a private {@code /tmp}. */
  MISSING_DIRECTORY,
  /** The file in which a server notes its data directory, unless that is the default. */
  NOTE,
  /** The server would write that file, but it does not exist. */
  NO_NOTE,
  /** The directory in that file, if it differs from {@code data.dir}. */
  NOTED,
  /** That directory has a log or a snapshot. */
  NOTED_HISTORY
}
