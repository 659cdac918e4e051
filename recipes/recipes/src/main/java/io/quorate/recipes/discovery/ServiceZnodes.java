package io.quorate.recipes.discovery;

import io.quorate.client.CreateOptions;
import io.quorate.client.Znode;
import io.quorate.data.CreateMode;
import io.quorate.data.ZnodePath;
import io.quorate.data.ZnodeStat;
import io.quorate.recipes.CodecException;
import io.quorate.recipes.ZnodeReader;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Reads the znodes of a service, for tools such as the console. Applications use {@link Discovery}.
 */
public final class ServiceZnodes {
  /** The default znode above the services. */
  public static final String ROOT = Discovery.ROOT;

  /** A page has room for so many znodes that the recipes use for themselves. */
  private static final int INTERNAL_NAMES_MAX = 12;

  /**
   * An instance in its znode.
   *
   * @param path of the znode
   * @param stat of the znode
   * @param instance its data
   */
  public record Entry(String path, ZnodeStat stat, Instance instance) {}

  private ServiceZnodes() {}

  /**
   * {@return the path of a service below the default root}
   *
   * @param service the name of the service
   */
  public static String pathOf(String service) {
    return ZnodePath.child(Discovery.ROOT, service);
  }

  /**
   * Returns the instances among the first {@code max} children of a znode. Other JSON can look like
   * an instance, so a persistent znode counts only below {@code /services}.
   *
   * @param tree the znodes to read
   * @param path the path of the service
   * @param max the largest number of children to read
   * @return the instances in name order
   */
  public static List<Entry> inspect(ZnodeReader tree, String path, int max) {
    tree.prefetch(path, max + INTERNAL_NAMES_MAX);
    return tree.page(path, "", max + INTERNAL_NAMES_MAX).stream()
        .filter(Roster::isListed)
        .limit(max)
        .flatMap(name -> entry(tree, ZnodePath.child(path, name)))
        .toList();
  }

  private static Stream<Entry> entry(ZnodeReader tree, String path) {
    ZnodeStat stat = tree.stat(path);
    boolean isCandidate =
        stat != null
            && stat.dataLength() <= InstancePayload.BYTES_MAX
            && (stat.ephemeralOwner() != 0 || path.startsWith(Discovery.ROOT + "/"));
    Znode znode = isCandidate ? tree.get(path) : null;
    byte[] data = znode == null ? null : znode.data();
    // A search meets many znodes with other data, and an exception for each would be slow.
    if (znode == null || data == null || data.length == 0 || data[0] != '{') {
      return Stream.empty();
    }
    try {
      return Stream.of(new Entry(path, znode.stat(), Instance.parse(ZnodePath.name(path), data)));
    } catch (CodecException e) {
      return Stream.empty();
    }
  }

  /**
   * Returns the data of an instance's znode, which {@link Instance#parse} reads.
   *
   * @param service the name of the service
   * @param instance the instance
   * @param registration tells this registration from others with the same id
   * @return JSON that Curator can read too
   * @throws IllegalArgumentException if it exceeds 64 KiB
   */
  public static byte[] data(String service, Instance instance, String registration) {
    return InstancePayload.encode(service, instance, registration);
  }

  /**
   * {@return the options for the znode of an instance}
   *
   * @param keepIfMissing see {@link Registration#keepIfMissing}
   */
  public static CreateOptions createOptions(Duration keepIfMissing) {
    return keepIfMissing.isZero()
        ? CreateOptions.of(CreateMode.EPHEMERAL)
        : CreateOptions.of(CreateMode.EPHEMERAL_TTL).withTtl(keepIfMissing);
  }
}
