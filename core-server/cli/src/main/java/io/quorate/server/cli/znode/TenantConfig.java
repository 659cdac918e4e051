package io.quorate.server.cli.znode;

import io.quorate.client.NoAuthException;
import io.quorate.client.NoNodeException;
import io.quorate.client.QuorateClient;
import io.quorate.data.Acl;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.config.internal.format.ConfigLayout;
import io.quorate.recipes.internal.ConfigZnodes;
import io.quorate.server.access.Access;
import io.quorate.server.cli.command.QuorateCommand;
import java.util.List;

/** The place of a tenant's private configuration inside the shared folder {@code /config}. */
public final class TenantConfig {
  private static final String ROOT = ConfigZnodes.DEFAULT_ROOT;

  private TenantConfig() {}

  public static String folderOf(String tenant) {
    return ZnodePath.child(ROOT, tenant);
  }

  /** Marks the folder, and keeps it. A new folder would inherit the readers of its parent. */
  public static String markerOf(String tenant) {
    return ZnodePath.child(folderOf(tenant), ".tenant");
  }

  /**
   * Returns whether a child of the root is certainly that of an application. The document {@code
   * shop-api.yml} is not, because {@code api} can be a profile or a part of another name.
   */
  public static boolean belongsTo(String application, String child) {
    return child.equals(application)
        || child.startsWith(application + ",")
        || ConfigLayout.documentName(child).equals(application);
  }

  /**
   * Warns if a value seems to be meant for a tenant, but every client can read it.
   *
   * @param path the path of the value, which need not exist
   */
  public static void warnIfShared(QuorateCommand quorate, String path) throws InterruptedException {
    if (!path.startsWith(ROOT + "/")) {
      return;
    }
    QuorateClient client = quorate.client.connect();
    String child = ZnodePath.keyOf(ROOT, path).split("/", 2)[0];
    String name = child.contains(",") ? child.split(",", 2)[0] : ConfigLayout.documentName(child);
    while (!name.isEmpty() && !isMarked(client, name)) {
      name = name.substring(0, Math.max(0, name.lastIndexOf('-')));
    }
    if (!name.isEmpty() && isShared(client, path)) {
      quorate
          .context()
          .err()
          .printf(
              "warning: every client can read %s. Put private values of the tenant %s below %s.%n",
              path, name, folderOf(name));
    }
  }

  private static boolean isMarked(QuorateClient client, String name) throws InterruptedException {
    return ZnodePath.isValid(markerOf(name)) && Subtree.exists(client, markerOf(name));
  }

  private static boolean isShared(QuorateClient client, String path) throws InterruptedException {
    try {
      return Access.allows(client.getAcl(path).acl(), Acl.READ, List.of());
    } catch (NoNodeException e) {
      return isShared(client, ZnodePath.parent(path));
    } catch (NoAuthException e) {
      return false;
    }
  }
}
