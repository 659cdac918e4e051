package io.quorate.data;

import java.util.List;

/**
 * An entry of an access control list, which gives an identity some permissions.
 *
 * <p>The permissions are those of ZooKeeper. A znode that is created without a list gets a copy of
 * its parent's list. Later changes of the parent do not affect it.
 *
 * @param permissions the sum of {@link #READ}, {@link #WRITE}, {@link #CREATE}, {@link #DELETE} and
 *     {@link #ADMIN}
 * @param identity the identity that has these permissions
 */
public record Acl(int permissions, Identity identity) {
  /** Allows to read the data, the names of the children, and the access control list. */
  public static final int READ = 1;

  /** Allows to replace the data. */
  public static final int WRITE = 2;

  /** Allows to create children. */
  public static final int CREATE = 4;

  /** Allows to delete children. */
  public static final int DELETE = 8;

  /** Allows to replace the access control list. */
  public static final int ADMIN = 16;

  /** All permissions. */
  public static final int ALL = 31;

  /** Gives every client all permissions. */
  public static final List<Acl> OPEN = List.of(new Acl(ALL, Identity.ANYONE));

  /** Allows every client to read, and no client to change anything. */
  public static final List<Acl> READ_ONLY = List.of(new Acl(READ, Identity.ANYONE));

  /** Gives no client any permission. Only admins can use such a znode. */
  public static final List<Acl> CLOSED = List.of(new Acl(0, Identity.ANYONE));

  /** Gives all permissions to the identities with which the creator has authenticated. */
  public static final List<Acl> CREATOR_ALL = List.of(new Acl(ALL, new Identity("auth", "")));

  /**
   * {@return whether the entry contains this permission}
   *
   * @param permission for example {@link #READ}
   */
  public boolean allows(int permission) {
    return (permissions & permission) != 0;
  }
}
