package io.quorate.recipes.discovery.internal;

import io.quorate.client.NoAuthException;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.client.Znode;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.CodecException;
import io.quorate.recipes.InvalidValueException;
import io.quorate.recipes.UnreadableRecordException;
import io.quorate.recipes.discovery.Discovery;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Instances;
import io.quorate.recipes.discovery.TrafficOverride;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.internal.znodes.RecipePaths;
import io.quorate.recipes.internal.znodes.RemoteTree;
import io.quorate.recipes.internal.znodes.ZnodeReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the instances of a service from its znodes, for {@link Discovery}, HTTP, DNS and the
 * console. Applications do not need it. Not thread-safe.
 *
 * <p>The result depends only on the present znodes, so all readers agree. An unreadable instance is
 * listed as invalid, and an unreadable override counts as the weight 0. The only exception is a
 * record with a newer version: a roster keeps what it has read in that znode before.
 */
public final class Roster {
  public static final String OVERRIDES = ZnodePath.HIDDEN_PREFIX + "overrides";

  /** The folders of the missing instances and of the overrides are one level below the service. */
  public static final int LEVELS = 2;

  /** The longest DNS name, with its final dot. */
  private static final int HOST_CHARS_MAX = 254;

  private static final int BRIEF_CHILDREN_MAX = 10_000;
  private static final int LOAD_RETRIES = 3;
  private static final int PROBLEM_CHARS_MAX = 500;

  private static final int REGISTERED = 0;
  private static final int MISSING = 1;
  private static final int OVERRIDE = 2;

  /**
   * The first worker in this order stands for its instance. One that drains comes before one that
   * is down, because the callers must report its open calls.
   */
  private static final Comparator<Instances.Entry> FITTEST_FIRST =
      Comparator.comparing(Instances.Entry::missing)
          .thenComparing(it -> !it.instance().isAvailable())
          .thenComparing(it -> !it.instance().draining())
          .thenComparing(it -> it.instance().health())
          .thenComparingInt(it -> -it.instance().warmth())
          .thenComparingLong(it -> -it.stat().czxid());

  private static final Comparator<Worker> WORKER_ORDER =
      Comparator.comparing(Worker::state, FITTEST_FIRST).thenComparing(Worker::name);

  private final boolean isBrief;

  /**
   * The folders of the {@link #REGISTERED} and {@link #MISSING} instances, and of the overrides.
   */
  private final List<String> folders;

  /** By the name of their znodes. The first load adds them in order, so sorting is cheap. */
  private final Map<String, Slot> slots = new LinkedHashMap<>();

  /** The ids of the registered znodes that the reader may not read. */
  private final Set<String> unreadable = new HashSet<>();

  private long zxid;
  private boolean isComplete = true;
  private @Nullable QuorateException lastInstanceProblem;

  /** One process, without an override. */
  private record Worker(String name, Instances.Entry state) {}

  /** The znodes with one name. The slot of an id also has the instance of all its workers. */
  private static final class Slot {
    /** By folder. */
    final @Nullable Decoded[] znodes = new @Nullable Decoded[OVERRIDE + 1];

    Instances.@Nullable Entry entry;

    /** The processes of the instance with this id. Most have one, so a tree would waste memory. */
    final List<Worker> workers = new ArrayList<>(1);

    void add(Worker worker) {
      workers.add(-Collections.binarySearch(workers, worker, WORKER_ORDER) - 1, worker);
    }

    void remove(Worker worker) {
      workers.remove(Collections.binarySearch(workers, worker, WORKER_ORDER));
    }

    Optional<Worker> worker() {
      Decoded found = znodes[REGISTERED] != null ? znodes[REGISTERED] : znodes[MISSING];
      return Optional.ofNullable(found == null ? null : found.own());
    }

    Instances.@Nullable Entry combine() {
      if (workers.isEmpty()) {
        return null;
      }
      Instances.Entry best = workers.get(0).state();
      Decoded stored = znodes[OVERRIDE];
      TrafficOverride override = stored == null ? null : stored.overrideOf(best);
      return override == null || !applies(override)
          ? best
          : new Instances.Entry(
              overridden(best.instance(), override),
              best.stat(),
              override.registration(),
              best.process(),
              best.missing(),
              override,
              Math.max(best.sinceMillis(), Objects.requireNonNull(stored).stat().mtimeMillis()));
    }

    private boolean applies(TrafficOverride override) {
      boolean areAllMissing = workers.get(0).state().missing();
      return workers.stream()
          .takeWhile(it -> areAllMissing || !it.state().missing())
          .limit(Workers.READ_MAX)
          .anyMatch(it -> it.state().registration().equals(override.registration()));
    }

    boolean isEmpty() {
      return entry == null && Arrays.stream(znodes).allMatch(Objects::isNull);
    }
  }

  /**
   * The effect of one znode on its instance.
   *
   * @param drains whether the process of the znode waits for the callers, even if other workers
   *     serve
   * @param problem why the data is invalid; null if it is valid
   */
  public record Change(
      String id,
      Instances.@Nullable Entry was,
      Instances.@Nullable Entry now,
      boolean drains,
      @Nullable QuorateException problem) {}

  /**
   * The last readable content of a znode.
   *
   * @param problem why its present data cannot be read; otherwise null
   */
  private record Decoded(
      ZnodeStat stat,
      @Nullable Worker own,
      @Nullable TrafficOverride override,
      @Nullable String problem) {
    /**
     * An unreadable override may be a drain, but must not take the last instance from its callers.
     */
    @Nullable TrafficOverride overrideOf(Instances.Entry instance) {
      return override != null || problem == null
          ? override
          : new TrafficOverride(instance.registration(), false, 0, "?", problem);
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
    this.folders =
        List.of(path, ZnodePath.child(path, ZnodePath.MISSING), ZnodePath.child(path, OVERRIDES));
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
                  .filter(
                      at ->
                          ZnodePath.parent(at).equals(path)
                              && InstanceLimits.isListed(ZnodePath.name(at)))
                  .forEach(at -> roster.unreadable.add(ZnodePath.name(at)));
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
    Slot slot = readOne(tree, path, id).slots.get(id);
    return slot == null ? null : slot.entry;
  }

  /** Returns why a znode of one instance cannot be read; null if there is no such znode. */
  public static @Nullable QuorateException problemOf(ZnodeReader tree, String path, String id) {
    return readOne(tree, path, id).lastInstanceProblem;
  }

  private static Roster readOne(ZnodeReader tree, String path, String id) {
    Roster roster = new Roster(path);
    for (int folder = 0; folder < roster.folders.size(); folder++) {
      roster.refresh(tree, folder, id);
    }
    String prefix = Workers.prefixOf(id);
    for (int folder : List.of(REGISTERED, MISSING)) {
      tree.page(roster.folders.get(folder), prefix, Workers.READ_MAX).stream()
          .takeWhile(name -> name.startsWith(prefix))
          .forEach(name -> roster.refresh(tree, folder, name));
    }
    return roster;
  }

  /**
   * Reads the znodes that have changed since the last call.
   *
   * @param tree the znodes to read
   * @return whether any has changed
   */
  public boolean refresh(ZnodeReader tree) {
    boolean wasComplete = isComplete;
    isComplete = true;
    boolean changed = false;
    for (int folder = 0; folder < folders.size(); folder++) {
      changed |= refresh(tree, folder);
    }
    return changed || isComplete != wasComplete;
  }

  private boolean refresh(ZnodeReader tree, int folder) {
    String at = folders.get(folder);
    tree.prefetch(at, isBrief ? BRIEF_CHILDREN_MAX : Integer.MAX_VALUE);
    Set<String> ids =
        new LinkedHashSet<>(isBrief ? tree.page(at, "", BRIEF_CHILDREN_MAX) : tree.children(at));
    isComplete &= !isBrief || ids.size() >= tree.childCount(at);
    List<String> gone =
        slots.entrySet().stream()
            .filter(each -> each.getValue().znodes[folder] != null && !ids.contains(each.getKey()))
            .map(Map.Entry::getKey)
            .toList();
    gone.forEach(id -> put(folder, id, null));
    boolean changed = !gone.isEmpty();
    for (String id : ids) {
      changed |= refresh(tree, folder, id);
    }
    return changed;
  }

  private boolean refresh(ZnodeReader tree, int folder, String id) {
    String at = ZnodePath.child(folders.get(folder), id);
    Slot slot = slots.get(id);
    Decoded before = slot == null ? null : slot.znodes[folder];
    if (!InstanceLimits.isListed(id)
        || id.contains("/")
        || (before != null && before.stat().equals(tree.stat(at)))) {
      return false;
    }
    Znode now = tree.get(at);
    put(folder, id, now);
    return before != null || now != null;
  }

  /** {@return false if a {@link #brief} roster has left children out} */
  public boolean isComplete() {
    return isComplete;
  }

  /** {@return a snapshot of the instances} */
  public Instances instances() {
    List<Instances.Entry> entries = new ArrayList<>(slots.size());
    Set<String> invalid = new TreeSet<>(unreadable);
    slots.forEach(
        (name, slot) -> {
          Decoded registered = slot.znodes[REGISTERED];
          if (slot.entry != null) {
            entries.add(slot.entry);
          }
          if (registered != null && registered.problem() != null) {
            invalid.add(name);
          }
        });
    entries.sort(Comparator.comparing(it -> it.instance().id()));
    return new Instances(entries, List.copyOf(invalid), zxid);
  }

  public void setZxid(long newZxid) {
    zxid = newZxid;
  }

  /**
   * Takes over one znode, without reading the other instances.
   *
   * @param znode null if it does not exist
   * @return null if the znode does not describe an instance
   */
  public @Nullable Change put(String at, @Nullable Znode znode) {
    int folder = folders.indexOf(ZnodePath.parent(at));
    String id = ZnodePath.name(at);
    return folder >= 0 && InstanceLimits.isListed(id) ? put(folder, id, znode) : null;
  }

  private Change put(int folder, String name, @Nullable Znode znode) {
    String id = Workers.idOf(name);
    Slot slot = slots.computeIfAbsent(id, absent -> new Slot());
    Slot named = name.equals(id) ? slot : slots.computeIfAbsent(name, absent -> new Slot());
    Decoded decoded = null;
    QuorateException problem = null;
    if (znode != null) {
      zxid = Math.max(zxid, znode.zxid());
      try {
        decoded = decode(folder, name, znode);
      } catch (InvalidValueException | UnreadableRecordException e) {
        decoded = kept(named.znodes[folder], znode.stat(), e);
        problem = e;
        lastInstanceProblem = folder == OVERRIDE ? lastInstanceProblem : e;
      }
    }
    named.worker().ifPresent(slot::remove);
    named.znodes[folder] = decoded;
    named.worker().ifPresent(slot::add);
    Instances.Entry was = slot.entry;
    slot.entry = slot.combine();
    if (znode == null || problem != null) {
      Stream.of(name, id)
          .forEach(it -> slots.computeIfPresent(it, (key, now) -> now.isEmpty() ? null : now));
    }
    Worker own = decoded == null ? null : decoded.own();
    boolean drains = own != null && own.state().instance().draining();
    return new Change(id, was, slot.entry, drains, problem);
  }

  private Decoded decode(int folder, String name, Znode znode) {
    byte[] data = Objects.requireNonNullElse(znode.data(), new byte[0]);
    if (folder == OVERRIDE) {
      return new Decoded(
          znode.stat(), null, override(ZnodePath.child(folders.get(folder), name), data), null);
    }
    try {
      return new Decoded(
          znode.stat(), worker(name, data, znode.stat(), folder == MISSING), null, null);
    } catch (CodecException e) {
      String at = ZnodePath.child(folders.get(folder), name);
      UnreadableRecordException newer = InstancePayload.newer(at, data);
      throw newer != null
          ? newer
          : new InvalidValueException(at, znode.stat().mzxid(), String.valueOf(e.getMessage()), e);
    }
  }

  /**
   * A newer version is valid for the readers that know it, so the last state stays close to theirs.
   * A new znode belongs to another process or another decision, so it inherits nothing.
   */
  private Decoded kept(@Nullable Decoded before, ZnodeStat stat, QuorateException problem) {
    String message = isBrief ? "" : String.valueOf(problem.getMessage());
    String text = message.substring(0, Math.min(message.length(), PROBLEM_CHARS_MAX));
    boolean isNewer = problem instanceof UnreadableRecordException record && record.isNewer();
    return !isNewer || before == null || before.stat().czxid() != stat.czxid()
        ? new Decoded(stat, null, null, text)
        : new Decoded(stat, before.own(), before.override(), text);
  }

  private Worker worker(String name, byte[] data, ZnodeStat stat, boolean isMissing) {
    InstancePayload.Registered own = InstancePayload.read(Workers.idOf(name), data);
    return new Worker(
        name,
        new Instances.Entry(
            isBrief ? withoutTexts(own.instance()) : own.instance(),
            stat,
            isBrief ? RecipePaths.sha256(own.registration()) : own.registration(),
            isBrief ? "" : own.client(),
            isMissing,
            null,
            stat.mtimeMillis()));
  }

  private TrafficOverride override(String at, byte[] data) {
    TrafficOverride full = StoredOverride.JSON.decode(at, data).toOverride();
    return isBrief
        ? new TrafficOverride(
            RecipePaths.sha256(full.registration()), full.draining(), full.weight(), "-", "")
        : full;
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

  private static Instance overridden(Instance own, TrafficOverride override) {
    return own.draining(override.draining() || own.draining())
        .weight(Objects.requireNonNullElse(override.weight(), own.weight()));
  }
}
