package io.quorate.recipes.discovery;

import io.quorate.client.Znode;
import io.quorate.data.ZnodePath;
import io.quorate.data.ZnodeStat;
import io.quorate.recipes.CodecException;
import io.quorate.recipes.ZnodeReader;
import io.quorate.recipes.internal.RecipePaths;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Reads the instances of a service from its znodes, for {@link Discovery}, HTTP, DNS and the
 * console. Applications do not need it. Not thread-safe.
 *
 * <p>The result depends only on the present znodes, so all readers agree. A znode with invalid data
 * counts as absent.
 */
public final class Roster {
  /** The folders of the missing instances and of the overrides are one level below the service. */
  static final int LEVELS = 2;

  private final String path;
  private final String missingFolder;
  private final String overridesFolder;

  /** By path. */
  private final Map<String, Decoded> znodes = new HashMap<>();

  private final TreeMap<String, Instances.Entry> entries = new TreeMap<>();
  private final TreeSet<String> invalid = new TreeSet<>();
  private long zxid;

  /** Has neither value if the data is invalid. */
  private record Decoded(
      ZnodeStat stat,
      InstancePayload.@Nullable Registered own,
      @Nullable TrafficOverride override) {}

  /**
   * Creates an empty roster.
   *
   * @param path the znode above the instances
   */
  public Roster(String path) {
    this.path = path;
    this.missingFolder = ZnodePath.child(path, ZnodePath.MISSING);
    this.overridesFolder = ZnodePath.child(path, TrafficOverride.FOLDER);
  }

  /**
   * {@return the instances of a service}
   *
   * @param tree the znodes to read
   * @param path the znode above the instances
   */
  public static Instances read(ZnodeReader tree, String path) {
    Roster roster = new Roster(path);
    roster.refresh(tree);
    return roster.instances();
  }

  /**
   * {@return one instance; null if it is neither registered nor missing}
   *
   * @param tree the znodes to read
   * @param path the znode above the instances
   * @param id the id of the instance
   */
  public static Instances.@Nullable Entry find(ZnodeReader tree, String path, String id) {
    Roster roster = new Roster(path);
    roster.folders().forEach(folder -> roster.refresh(tree, ZnodePath.child(folder, id)));
    return roster.entry(id);
  }

  /**
   * {@return whether a name can be that of a service or of an instance}
   *
   * @param name the name of a znode
   */
  public static boolean isListed(String name) {
    return !RecipePaths.isInternal(name) && !ZnodePath.isHidden(name);
  }

  /**
   * Reads the znodes that have changed since the last call.
   *
   * @param tree the znodes to read
   * @return whether any has changed
   */
  public boolean refresh(ZnodeReader tree) {
    Set<String> paths = new LinkedHashSet<>();
    for (String folder : folders()) {
      tree.children(folder).forEach(name -> paths.add(ZnodePath.child(folder, name)));
    }
    paths.addAll(znodes.keySet());
    boolean changed = false;
    for (String at : paths) {
      changed |= refresh(tree, at);
    }
    return changed;
  }

  private boolean refresh(ZnodeReader tree, String at) {
    Decoded before = znodes.get(at);
    if (!includes(at) || (before != null && before.stat().equals(tree.stat(at)))) {
      return false;
    }
    Znode now = tree.get(at);
    var unused = put(at, now);
    return before != null || now != null;
  }

  /** {@return a snapshot of the instances} */
  public Instances instances() {
    return new Instances(List.copyOf(entries.values()), List.copyOf(invalid), zxid);
  }

  private List<String> folders() {
    return List.of(path, missingFolder, overridesFolder);
  }

  /** Returns whether a znode describes an instance. Its name is then the id. */
  boolean includes(String at) {
    return folders().contains(ZnodePath.parent(at)) && isListed(ZnodePath.name(at));
  }

  Instances.@Nullable Entry entry(String id) {
    return entries.get(id);
  }

  void setZxid(long newZxid) {
    zxid = newZxid;
  }

  /**
   * Takes over one znode that the roster {@link #includes}, in logarithmic time.
   *
   * @param znode null if it does not exist
   * @return why its data is invalid; null if it is valid
   */
  @Nullable CodecException put(String at, @Nullable Znode znode) {
    String id = ZnodePath.name(at);
    CodecException problem = null;
    if (znode == null) {
      znodes.remove(at);
    } else {
      zxid = Math.max(zxid, znode.zxid());
      byte[] data = Objects.requireNonNullElse(znode.data(), new byte[0]);
      try {
        znodes.put(
            at,
            at.startsWith(overridesFolder)
                ? new Decoded(znode.stat(), null, TrafficOverride.CODEC.decode(data))
                : new Decoded(znode.stat(), InstancePayload.read(id, data), null));
      } catch (CodecException e) {
        znodes.put(at, new Decoded(znode.stat(), null, null));
        problem = e;
      }
    }
    combine(id);
    return problem;
  }

  private void combine(String id) {
    Decoded registered = znodes.get(ZnodePath.child(path, id));
    Decoded found =
        registered != null ? registered : znodes.get(ZnodePath.child(missingFolder, id));
    InstancePayload.Registered own = found == null ? null : found.own();
    if (registered != null && own == null) {
      invalid.add(id);
    } else {
      invalid.remove(id);
    }
    if (found == null || own == null) {
      entries.remove(id);
      return;
    }
    Decoded stored = znodes.get(ZnodePath.child(overridesFolder, id));
    TrafficOverride override = stored == null ? null : stored.override();
    if (override != null && !override.registration().equals(own.registration())) {
      override = null;
    }
    Instance used = override == null ? own.instance() : override.applyTo(own.instance());
    entries.put(
        id,
        new Instances.Entry(used, found.stat(), own.registration(), registered == null, override));
  }
}
