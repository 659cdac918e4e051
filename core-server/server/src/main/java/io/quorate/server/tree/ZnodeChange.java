package io.quorate.server.tree;

import io.quorate.data.Acl;
import io.quorate.data.WatchEvent;
import java.util.List;

/**
 * A change for watches.
 *
 * @param path of the changed znode
 * @param zxid of the entry
 * @param acl the znode's access control list at that time. Clients that may not READ the znode do
 *     not get the event
 */
public record ZnodeChange(WatchEvent.Type type, String path, long zxid, List<Acl> acl) {
  /** Creates a change of a znode with the open access control list. */
  public ZnodeChange(WatchEvent.Type type, String path, long zxid) {
    this(type, path, zxid, Acl.OPEN);
  }
}
