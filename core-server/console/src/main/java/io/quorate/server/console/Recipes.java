package io.quorate.server.console;

import io.quorate.client.Znode;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.ZnodePath;
import io.quorate.data.internal.Zxid;
import io.quorate.recipes.LockHolder;
import io.quorate.recipes.LockRequest;
import io.quorate.recipes.discovery.Health;
import io.quorate.recipes.discovery.Instances;
import io.quorate.recipes.discovery.internal.Callers;
import io.quorate.recipes.discovery.internal.InstanceStatus;
import io.quorate.recipes.discovery.internal.Roster;
import io.quorate.recipes.group.internal.Division;
import io.quorate.recipes.group.internal.ItemList;
import io.quorate.recipes.internal.report.SickCandidate;
import io.quorate.recipes.internal.report.Topics;
import io.quorate.recipes.job.internal.JobStatus;
import io.quorate.recipes.job.internal.JobZnodes;
import io.quorate.recipes.lock.internal.LockQueue;
import io.quorate.recipes.lock.internal.QueueEntry;
import io.quorate.recipes.lock.internal.QueueInspector;
import io.quorate.recipes.lock.internal.RequestNames;
import io.quorate.recipes.queue.internal.QueueReader;
import io.quorate.server.audit.Journal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes locks, elections, jobs, queues, partitioners and services. */
record Recipes(ReadableTree tree, Journal journal) {
  /** The longest list of recipes of one kind, and of the parts of one recipe. */
  private static final int LIST_MAX = 100;

  private static final int INSTANCES_NAMED_MAX = 4;
  private static final Duration LONG_WAIT = Duration.ofSeconds(15);

  /**
   * @param candidate whether it asks for leadership
   * @param idle whether the holder only caches the lock
   * @param waiting the further calls that wait inside its client
   * @param heldSinceMillis 0 if it waits, or if the journal does not reach back so far
   */
  record Request(
      Timeline.Owner owner,
      String mode,
      String library,
      boolean candidate,
      boolean holds,
      boolean idle,
      int waiting,
      long requestedMillis,
      long heldSinceMillis) {}

  /**
   * A lock, a semaphore or an election.
   *
   * @param waiters includes the calls that wait inside clients
   * @param blocks whether a client has waited long
   * @param warnings about requests that do not exclude each other
   */
  record Lock(
      String path,
      LockQueue.Kind kind,
      List<Request> requests,
      int holders,
      long waiters,
      boolean blocks,
      List<LockQueue.Pause> pauses,
      List<String> warnings,
      List<SickCandidate> sick) {}

  record Caller(String name, String session, long sinceMillis, long drainDelayMillis) {}

  /**
   * @param count includes the instances that the user may not read
   * @param health how many registered instances are in each state
   * @param instances those that need attention first
   * @param preferred how many instances get calls
   * @param invalid the first ids of znodes that contain no instance
   */
  record Service(
      String path,
      int count,
      Map<Health, Integer> health,
      int preferred,
      int missing,
      List<InstanceStatus> instances,
      List<String> invalid,
      int callerCount,
      List<Caller> callers) {}

  /**
   * @param members those that get items
   * @param owners by item, with an empty text for a free one. Only the details have them
   * @param problem why the list of items cannot be read; otherwise empty
   */
  record Partitioner(
      String path, int items, int free, int members, Map<String, String> owners, String problem) {}

  /**
   * @param gaps says where recipes may be missing
   */
  record Listing(
      List<Lock> locks,
      List<JobStatus> jobs,
      List<QueuePages.WorkQueueView> queues,
      List<Partitioner> partitioners,
      List<Service> services,
      Timeline.Chart timeline,
      Set<String> gaps) {}

  /** Returns the recipes whose path contains {@code q}, of one {@code kind} or of all. */
  Listing all(Query query) {
    Predicate<String> wanted = path -> query.isInEnvironment(path) && query.matches("q", path);
    RecipeKind only = query.kind();
    Map<RecipeKind, List<String>> found = new EnumMap<>(RecipeKind.class);
    Set<String> gaps =
        new RecipeFinder(tree)
            .find(
                wanted,
                (kind, path) -> {
                  if (only == null || kind == only) {
                    found.computeIfAbsent(kind, any -> new ArrayList<>()).add(path);
                  }
                });
    found.values().stream()
        .filter(paths -> paths.size() > LIST_MAX)
        .forEach(
            paths ->
                gaps.add(
                    "The list has %d of %d entries. Use the filter to find the others."
                        .formatted(LIST_MAX, paths.size())));
    return listing(found, wanted, query, gaps, false);
  }

  /** Returns the recipe at {@code path}, if there is one, with all details. */
  Listing at(Query query) {
    String path = query.path();
    RecipeKind kind = new RecipeFinder(tree).kindAt(path);
    return listing(
        kind == null ? Map.of() : Map.of(kind, List.of(path)), path::equals, query, Set.of(), true);
  }

  private Listing listing(
      Map<RecipeKind, List<String>> found,
      Predicate<String> wanted,
      Query query,
      Set<String> gaps,
      boolean inDetail) {
    Function<RecipeKind, Stream<String>> all = kind -> found.getOrDefault(kind, List.of()).stream();
    Function<RecipeKind, Stream<String>> first = kind -> all.apply(kind).sorted().limit(LIST_MAX);
    List<String> locks =
        Stream.of(RecipeKind.LOCK, RecipeKind.ELECTION)
            .flatMap(all)
            .map(path -> Map.entry(path, tree.childCount(path)))
            .sorted(Map.Entry.<String, Integer>comparingByValue().reversed())
            .limit(LIST_MAX)
            .map(Map.Entry::getKey)
            .sorted()
            .toList();
    long fromMillis =
        System.currentTimeMillis() - TimeUnit.MINUTES.toMillis(query.number("minutes", 5));
    Timeline timeline = new Timeline(tree, journal, fromMillis, locks, wanted);
    RecipeKind only = inDetail ? null : query.kind();
    return new Listing(
        locks.stream().map(path -> lock(path, timeline)).toList(),
        first
            .apply(RecipeKind.JOB)
            .flatMap(path -> JobZnodes.statusAt(tree, path).stream())
            .toList(),
        first.apply(RecipeKind.QUEUE).map(path -> new QueuePages(tree).at(path, inDetail)).toList(),
        first.apply(RecipeKind.PARTITIONER).map(path -> partitioner(path, inDetail)).toList(),
        first
            .apply(RecipeKind.SERVICE)
            .map(path -> service(path, inDetail ? LIST_MAX : INSTANCES_NAMED_MAX))
            .toList(),
        timeline.chart(
            row ->
                only == null
                    || locks.contains(row.path())
                    || RecipeFinder.kindOf(row.kind()) == only),
        gaps);
  }

  /** Whether a znode is a request for a lock or its alias, a part of a run, or an item. */
  static boolean isTraffic(String path) {
    int slash = path.lastIndexOf('/');
    String name = path.substring(slash + 1);
    return LockQueue.isEntry(name)
        || RequestNames.isAlias(name)
        || name.equals(JobZnodes.RUN)
        || name.equals(JobZnodes.STATE)
        || name.equals(JobZnodes.LEDGER)
        || QueueReader.isTraffic(path);
  }

  // ---- locks and elections

  private Lock lock(String path, Timeline timeline) {
    LockQueue queue = LockQueue.inspect(tree, path);
    List<QueueEntry> holders = queue.holders();
    List<LockRequest> described = describe(tree, path);
    Map<Long, Integer> inside =
        described.stream()
            .map(LockRequest::client)
            .collect(Collectors.toMap(LockHolder::fencingToken, LockHolder::waiting, Math::max));
    List<Request> requests = new ArrayList<>();
    for (QueueEntry request : queue.requests().stream().limit(LIST_MAX).toList()) {
      boolean holds = holders.contains(request);
      String child = ZnodePath.child(path, request.name());
      Znode znode = tree.get(child);
      String mode = request.kind() == queue.kind() ? request.mode() : request.description();
      requests.add(
          new Request(
              Timeline.ownerOf(tree, child),
              mode,
              request.type().library(),
              request.kind() == LockQueue.Kind.ELECTION,
              holds,
              znode != null && LockHolder.of(znode).idle(),
              znode == null ? 0 : inside.getOrDefault(znode.stat().czxid(), 0),
              znode == null ? 0 : znode.stat().ctimeMillis(),
              holds ? timeline.heldSinceMillis(path, request) : 0));
    }
    return new Lock(
        path,
        queue.kind(),
        requests,
        holders.size(),
        QueueInspector.waiting(queue, described),
        longWaitSinceMillis(tree, path, queue) > 0,
        queue.pauses(tree, path).stream().limit(LIST_MAX).toList(),
        queue.warnings(),
        SickCandidate.read(tree, path));
  }

  static List<LockRequest> describe(ReadableTree tree, String path) {
    tree.budget().checkTime();
    return QueueInspector.describe(tree, path);
  }

  /**
   * Returns when the first waiter came, if that is long ago; otherwise 0. Candidates may wait.
   * Calls inside the holder's client count from its request.
   */
  static long longWaitSinceMillis(ReadableTree tree, String path, LockQueue queue) {
    Set<QueueEntry> holders = Set.copyOf(queue.holders());
    return queue.requests().stream()
        .filter(
            each ->
                holders.contains(each)
                    ? keepsOwnCallsWaiting(tree, path, each)
                    : each.kind() != LockQueue.Kind.ELECTION)
        .map(each -> ZnodePath.child(path, each.name()))
        .limit(1)
        .map(tree::stat)
        .filter(Objects::nonNull)
        .mapToLong(ZnodeStat::ctimeMillis)
        .filter(millis -> System.currentTimeMillis() - millis >= LONG_WAIT.toMillis())
        .min()
        .orElse(0);
  }

  /** The request of a cached lock is old even if its calls take turns quickly. */
  private static boolean keepsOwnCallsWaiting(ReadableTree tree, String path, QueueEntry holder) {
    Znode znode =
        holder.label().equals(RequestNames.LOCK)
            ? tree.get(ZnodePath.child(path, holder.name()))
            : null;
    return znode != null && LockHolder.of(znode).waiting() > 0;
  }

  // ---- partitioners

  private Partitioner partitioner(String path, boolean withOwners) {
    tree.budget().checkTime();
    Division division = Division.read(tree, path);
    Map<String, String> owners = new TreeMap<>();
    for (String item : withOwners ? division.items() : Set.<String>of()) {
      tree.budget().spend(item.length());
      owners.put(item, Value.shortened(division.owners().getOrDefault(item, "")));
    }
    return new Partitioner(
        path,
        division.items().size(),
        division.free().size(),
        division.members().size(),
        owners,
        ItemList.problemAt(tree, path));
  }

  // ---- services

  Service service(String path) {
    return service(path, LIST_MAX);
  }

  private Service service(String path, int instancesMax) {
    ServiceCheck service = ServiceCheck.of(tree, path);
    Instances all = service.all();
    Map<Health, Integer> health = new EnumMap<>(Health.class);
    all.list().forEach(instance -> health.merge(instance.health(), 1, Integer::sum));
    List<InstanceStatus> members =
        all.entries().stream()
            .sorted(Comparator.comparing(Recipes::isOrdinary))
            .limit(instancesMax)
            .map(Instances.Entry::instance)
            .flatMap(
                it -> Stream.ofNullable(member(path, it.id(), service.preferred().contains(it))))
            .toList();
    List<Caller> callers =
        Callers.read(tree, path, instancesMax).stream()
            .map(
                it ->
                    new Caller(
                        Value.shortened(it.name()),
                        Zxid.format(it.sessionId()),
                        it.sinceMillis(),
                        it.drainDelay().toMillis()))
            .sorted(Comparator.comparing(Caller::name))
            .toList();
    int reports = tree.childCount(Topics.CALLERS.folder(path));
    return new Service(
        path,
        service.isComplete() ? all.list().size() + service.unreadable() : tree.childCount(path),
        health,
        service.preferred().size(),
        all.missing().size(),
        members,
        all.invalid().stream().limit(INSTANCES_NAMED_MAX).map(Value::shortened).toList(),
        reports > instancesMax ? reports : callers.size(),
        callers);
  }

  private static boolean isOrdinary(Instances.Entry entry) {
    return entry.instance().health() == Health.UP && !entry.missing() && entry.override() == null;
  }

  /** Returns null if many invalid znodes hide the only worker. */
  private @Nullable InstanceStatus member(String service, String id, boolean preferred) {
    Instances.Entry entry = Roster.find(tree, service, id);
    tree.budget().spend((long) service.length() + (entry == null ? 0 : entry.stat().dataLength()));
    return entry == null ? null : InstanceStatus.of(ZnodePath.name(service), entry, preferred);
  }
}
