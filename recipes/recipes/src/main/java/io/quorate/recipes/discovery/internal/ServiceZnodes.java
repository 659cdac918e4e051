package io.quorate.recipes.discovery.internal;

import io.quorate.client.CreateOptions;
import io.quorate.client.Znode;
import io.quorate.data.CreateMode;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.CodecException;
import io.quorate.recipes.discovery.Discovery;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Registration;
import io.quorate.recipes.internal.znodes.ZnodeReader;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes and encodes the znodes of a service, for tools such as the console. Applications use
 * {@link Discovery}.
 */
public final class ServiceZnodes {
  /** The default znode above the services. */
  public static final String ROOT = "/services";

  /** A page has room for so many znodes that the recipes use for themselves. */
  private static final int INTERNAL_NAMES_MAX = 12;

  /** A stray or unreadable znode in front of the instances must not hide a service. */
  private static final int NAMES_BELOW_ROOT = 12;

  private ServiceZnodes() {}

  /**
   * {@return the path of a service below the default root}
   *
   * @param service the name of the service
   */
  public static String pathOf(String service) {
    return ZnodePath.child(ROOT, service);
  }

  /**
   * {@return whether a znode has instances, judging by its first children} Other JSON can look like
   * an instance, so a persistent znode counts only below {@code /services}.
   *
   * @param tree the znodes to read
   * @param path the path of any znode
   */
  public static boolean isAt(ZnodeReader tree, String path) {
    int max = path.startsWith(ROOT + "/") ? NAMES_BELOW_ROOT : 1;
    return Stream.of(path, ZnodePath.child(path, ZnodePath.MISSING))
        .anyMatch(
            folder ->
                tree.page(folder, "", max + INTERNAL_NAMES_MAX).stream()
                    .filter(InstanceLimits::isListed)
                    .limit(max)
                    .anyMatch(name -> isInstance(tree, ZnodePath.child(folder, name))));
  }

  private static boolean isInstance(ZnodeReader tree, String path) {
    ZnodeStat stat = tree.stat(path);
    boolean isCandidate =
        stat != null
            && stat.dataLength() <= InstancePayload.BYTES_MAX
            && (stat.ephemeralOwner() != 0
                || ZnodePath.isHidden(path)
                || path.startsWith(ROOT + "/"));
    Znode znode = isCandidate ? tree.get(path) : null;
    byte[] data = znode == null ? null : znode.data();
    // A search meets many znodes with other data, and an exception for each would be slow.
    return data != null
        && data.length > 0
        && data[0] == '{'
        && (registrationIn(data).isPresent()
            || (path.startsWith(ROOT + "/") && InstancePayload.newer(path, data) != null));
  }

  /**
   * {@return the text that tells a registration from others; empty if the data is no instance}
   *
   * @param data the data of an instance's znode
   */
  public static Optional<String> registrationIn(byte @Nullable [] data) {
    return read(data).map(InstancePayload.Registered::registration);
  }

  /** Returns the name of the client that has registered an instance; empty if it is unknown. */
  public static String clientIn(byte @Nullable [] data) {
    return read(data).map(InstancePayload.Registered::client).orElse("");
  }

  /** Returns empty if the data is no instance. */
  public static Optional<InstancePayload.Registered> read(byte @Nullable [] data) {
    try {
      return Optional.of(InstancePayload.read("any", data));
    } catch (CodecException e) {
      return Optional.empty();
    }
  }

  /**
   * Returns the data of an instance's znode, which {@link InstancePayload#decode} reads.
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
