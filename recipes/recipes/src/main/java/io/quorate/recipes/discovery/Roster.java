package io.quorate.recipes.discovery;

import io.quorate.client.NoAuthException;
import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.data.ZnodePath;
import io.quorate.data.ZnodeStat;
import io.quorate.recipes.CodecException;
import io.quorate.recipes.ZnodeReader;
import io.quorate.recipes.internal.Futures;
import io.quorate.recipes.internal.RecipePaths;
import io.quorate.recipes.internal.RemoteTree;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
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

  /** The longest DNS name, with its final dot. */
  private static final int HOST_CHARS_MAX = 254;

  private static final int BRIEF_CHILDREN_MAX = 10_000;
  private static final int LOAD_RETRIES = 3;

  private final String path;
  private final boolean isBrief;
  private final String missingFolder;
  private final String overridesFolder;

  /** By path. */
  private final Map<String, Decoded> znodes = new HashMap<>();

  private final TreeMap<String, Instances.Entry> entries = new TreeMap<>();

  /** The same entries, for fast lookups. */
  private final Map<String, Instances.Entry> byId = new HashMap<>();

  private final TreeSet<String> invalid = new TreeSet<>();
  private long zxid;
  private boolean isComplete = true;

  /** Has neither value if the data is invalid. */
  private record Decoded(
      ZnodeStat stat,
      InstancePayload.@Nullable Registered own,
      @Nullable TrafficOverride override) {
    Decoded brief() {
      return new Decoded(
          stat,
          own == null
              ? null
              : new InstancePayload.Registered(
                  withoutTexts(own.instance()), RecipePaths.sha256(own.registration())),
          override == null
              ? null
              : new TrafficOverride(
                  RecipePaths.sha256(override.registration()),
                  override.draining(),
                  override.weight(),
                  "-",
                  ""));
    }

    private static Instance withoutTexts(Instance full) {
      String host = full.host().length() <= HOST_CHARS_MAX ? full.host() : "";
      return new Instance(
          full.id(),
          host,
          full.port(),
          "tcp",
          "",
          full.weight(),
          full.health(),
          full.draining(),
          Map.of(),
          "",
          full.warmth());
    }
  }

  /**
   * Creates an empty roster.
   *
   * @param path the znode above the instances
   */
  public Roster(String path) {
    this(path, false);
  }

  private Roster(String path, boolean isBrief) {
    this.isBrief = isBrief;
    this.path = path;
    this.missingFolder = ZnodePath.child(path, ZnodePath.MISSING);
    this.overridesFolder = ZnodePath.child(path, TrafficOverride.FOLDER);
  }

  /**
   * {@return an empty roster with bounded memory, for a server} It reads one page of up to 10,000
   * children. Of the texts of an instance, it keeps only the id and the host.
   *
   * @param path the znode above the instances
   */
  public static Roster brief(String path) {
    return new Roster(path, true);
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
   * Reads a service from the servers once, without becoming one of its callers.
   *
   * @param client the client that sends the requests
   * @param path the znode above the instances
   * @return a future of the instances. Those that the client may not read count as invalid
   */
  public static CompletableFuture<Instances> load(QuorateClient client, String path) {
    return load(client, path, LOAD_RETRIES);
  }

  /** An instance that goes missing or returns between two requests can escape both of them. */
  private static CompletableFuture<Instances> load(QuorateClient client, String path, int retries) {
    Supplier<CompletableFuture<Optional<ZnodeStat>>> moves =
        () ->
            Futures.orIf(
                NoAuthException.class,
                client.existsAsync(ZnodePath.child(path, ZnodePath.MISSING)),
                Optional.empty());
    CompletableFuture<Optional<ZnodeStat>> before = moves.get();
    return loadOnce(client, path)
        .thenCompose(
            found ->
                before
                    .thenCombine(moves.get(), Optional::equals)
                    .thenCompose(
                        isSame ->
                            isSame || retries == 0
                                ? CompletableFuture.completedFuture(found)
                                : load(client, path, retries - 1)));
  }

  private static CompletableFuture<Instances> loadOnce(QuorateClient client, String path) {
    Set<String> refused = ConcurrentHashMap.newKeySet();
    return RemoteTree.read(
            client,
            at -> {
              refused.add(at);
              return !at.equals(path);
            },
            tree -> {
              Roster round = new Roster(path);
              round.refresh(tree);
              return round;
            })
        .thenApply(
            roster -> {
              refused.stream()
                  .filter(at -> ZnodePath.parent(at).equals(path) && roster.includes(at))
                  .forEach(at -> roster.invalid.add(ZnodePath.name(at)));
              return roster.instances();
            });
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
    boolean wasComplete = isComplete;
    isComplete = true;
    for (String folder : folders()) {
      tree.prefetch(folder, isBrief ? BRIEF_CHILDREN_MAX : Integer.MAX_VALUE);
      List<String> names =
          isBrief ? tree.page(folder, "", BRIEF_CHILDREN_MAX) : tree.children(folder);
      isComplete &= !isBrief || names.size() >= tree.childCount(folder);
      names.forEach(name -> paths.add(ZnodePath.child(folder, name)));
    }
    boolean changed = isComplete != wasComplete;
    for (String gone : znodes.keySet().stream().filter(at -> !paths.contains(at)).toList()) {
      var unused = put(gone, null);
      changed = true;
    }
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

  /** {@return false if a {@link #brief} roster has left children out} */
  public boolean isComplete() {
    return isComplete;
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
    return byId.get(id);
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
        Decoded decoded =
            at.startsWith(overridesFolder)
                ? new Decoded(znode.stat(), null, TrafficOverride.CODEC.decode(data))
                : new Decoded(znode.stat(), InstancePayload.read(id, data), null);
        znodes.put(at, isBrief ? decoded.brief() : decoded);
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
      byId.remove(id);
      return;
    }
    Decoded stored = znodes.get(ZnodePath.child(overridesFolder, id));
    TrafficOverride override = stored == null ? null : stored.override();
    if (override != null && !override.registration().equals(own.registration())) {
      override = null;
    }
    Instance used = override == null ? own.instance() : override.applyTo(own.instance());
    Instances.Entry entry =
        new Instances.Entry(used, found.stat(), own.registration(), registered == null, override);
    entries.put(id, entry);
    byId.put(id, entry);
  }
}
