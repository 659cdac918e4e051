package io.quorate.server.config;

/** What a client may do with the servers. Each role includes the ones before it. */
public enum UserRole {
  NONE,
  /** Reads metrics and status. */
  VIEWER,
  /** Sets quotas and takes backups. */
  OPERATOR,
  /** Has all permissions on every znode. */
  ADMIN;

  public boolean includes(UserRole other) {
    return compareTo(other) >= 0;
  }
}
