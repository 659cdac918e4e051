package io.quorate.server.watch;

import io.quorate.data.Acl;
import java.util.List;

/** Decides which changes a client may see. It is asked for each event (W5). */
public interface ReadFilter {
  /**
   * Whether a connection may read a znode.
   *
   * @param acl the znode's access control list at the time of the change
   */
  boolean mayRead(long connectionId, List<Acl> acl);
}
