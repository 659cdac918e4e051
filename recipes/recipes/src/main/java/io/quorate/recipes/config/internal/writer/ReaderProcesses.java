package io.quorate.recipes.config.internal.writer;

import io.quorate.recipes.config.internal.protocol.Key;
import io.quorate.recipes.config.internal.protocol.RoundAnswer.Baseline;
import io.quorate.recipes.config.internal.protocol.Use;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The processes that a rollout has seen, and those that it has chosen. Pure. */
final class ReaderProcesses {
  /** A neighbour that opens and drops sessions must not fill the heap. */
  private static final int REMEMBERED_MAX = 10_000;

  /** So many recycled workers of a group may end before they have used a key. */
  private static final int RECYCLED_MAX = 10;

  private static final int WAITS_FOR_WORKERS_MAX = 3;

  private final Options options;
  private final SortedMap<Long, ReaderProcess> all = new TreeMap<>();

  /** The sessions that use the candidate, or have used it. */
  private final Set<Long> chosen = new TreeSet<>();

  /** The sessions that were asked before the others. */
  private final Set<Long> first = new TreeSet<>();

  private final Set<Long> stopped = new HashSet<>();
  private final Set<Long> forgottenStops = new HashSet<>();

  /** The sessions that a restart command may end in any way. */
  private final Set<Long> restarted = new HashSet<>();

  /**
   * The chosen sessions that have stopped in order, while their application ran on at their host.
   */
  private final Set<Long> workers = new HashSet<>();

  /** The groups in which such a worker has stopped without ever having had the candidate. */
  private final Set<ReaderGroup> recycling = new HashSet<>();

  private final Map<ReaderGroup, Integer> waitsForWorkers = new HashMap<>();
  private boolean hasUnobserved;

  ReaderProcesses(Options options) {
    this.options = options;
  }

  /**
   * Takes over the running processes. One that has vanished without a word stays known, because its
   * application may only be cut off.
   *
   * @param stoppedCleanly the reports whose readers have stopped in order
   */
  void update(Collection<ReaderProcess> running, Set<String> stoppedCleanly) {
    Set<Long> live = running.stream().map(ReaderProcess::session).collect(Collectors.toSet());
    for (ReaderProcess old : List.copyOf(all.values())) {
      if (!old.isGone() && !live.contains(old.session())) {
        boolean hasStopped = stoppedCleanly.containsAll(old.reports()) || isRestarted(old);
        if (hasStopped && !isRestarted(old) && running.stream().anyMatch(old::sharesServerWith)) {
          noteStoppedWorker(old);
        }
        boolean matters = old.fault().isPresent() || (!hasStopped && old.isTrusted());
        if (isChosen(old)
            || first.contains(old.session())
            || (matters
                && (options.counts(old) || options.overrules(old))
                && all.size() < REMEMBERED_MAX)) {
          all.put(old.session(), old.gone());
          stopped.addAll(hasStopped ? Set.of(old.session()) : Set.of());
        } else {
          all.remove(old.session());
        }
      }
    }
    running.forEach(it -> all.put(it.session(), it));
    stopped.removeAll(live);
  }

  private void noteStoppedWorker(ReaderProcess worker) {
    if (isChosen(worker)) {
      workers.add(worker.session());
    } else if (options.counts(worker) && worker.isTrusted()) {
      recycling.add(worker.group());
    }
  }

  /**
   * Returns whether a chosen process has ended only because its server replaces all workers in
   * turn, as gunicorn does after some requests.
   */
  boolean wasRecycled(ReaderProcess member) {
    return workers.contains(member.session()) && recycling.contains(member.group());
  }

  /**
   * Begins another observation if a server is just replacing all its workers, so that only its
   * master could be chosen. Returns whether it has.
   */
  boolean observeAgainForWorkers(ReaderGroup group) {
    boolean isReplacing =
        recycling.contains(group)
            && running().stream()
                .filter(it -> it.group().equals(group))
                .allMatch(ReaderProcess::servesNothing)
            && waitsForWorkers.merge(group, 1, Integer::sum) <= WAITS_FOR_WORKERS_MAX;
    hasUnobserved |= isReplacing;
    return isReplacing;
  }

  /** Returns whether a chosen process of a group was a worker that has stopped. */
  private boolean hasLostWorker(ReaderGroup group) {
    return !where(it -> it.group().equals(group) && workers.contains(it.session())).isEmpty();
  }

  /**
   * Returns the canaries, and the recycled workers that have used the candidate until their end.
   */
  List<ReaderProcess> observed() {
    return Stream.concat(
            canaries().stream(), where(it -> wasRecycled(it) && it.hasUsedCandidate()).stream())
        .toList();
  }

  List<ReaderProcess> all() {
    return List.copyOf(all.values());
  }

  /** Returns the processes whose answers count, also those that have gone. */
  List<ReaderProcess> counted() {
    return where(it -> true);
  }

  /** Returns the counted processes that run and have finished their start. */
  List<ReaderProcess> running() {
    return where(it -> !it.isGone());
  }

  List<ReaderProcess> where(Predicate<ReaderProcess> filter) {
    return all.values().stream()
        .filter(it -> options.counts(it) && !it.isStarting() && filter.test(it))
        .toList();
  }

  /** Returns the chosen processes that must answer each round of a stage. */
  List<ReaderProcess> canaries() {
    return where(it -> isChosen(it) && !hasStopped(it) && !isRestarted(it));
  }

  /** Returns the chosen processes that have stopped for an unknown reason. */
  List<ReaderProcess> stoppedCanaries() {
    return where(
        it ->
            isChosen(it)
                && hasStopped(it)
                && !isRestarted(it)
                && !wasRecycled(it)
                && !forgottenStops.contains(it.session()));
  }

  /** The stops so far say nothing about the next observation. */
  void forgetStops() {
    forgottenStops.addAll(stopped);
  }

  List<ReaderProcess> first() {
    return where(it -> first.contains(it.session()));
  }

  boolean hasChosen() {
    return !chosen.isEmpty();
  }

  boolean isChosen(ReaderProcess member) {
    return chosen.contains(member.session());
  }

  boolean hasStopped(ReaderProcess member) {
    return stopped.contains(member.session());
  }

  private boolean isRestarted(ReaderProcess member) {
    return restarted.contains(member.session());
  }

  void choose(Collection<ReaderProcess> more) {
    hasUnobserved |= chosen.addAll(more.stream().map(ReaderProcess::session).toList());
  }

  /** Returns whether a chosen process has not passed an observation yet. */
  boolean hasUnobserved() {
    return hasUnobserved;
  }

  void markObserved() {
    hasUnobserved = false;
  }

  /** Returns the groups with chosen processes, none of which was there for the observation. */
  Set<ReaderGroup> desertedGroups() {
    Set<ReaderGroup> deserted = new HashSet<>(byGroup(where(this::isChosen)).keySet());
    observed().forEach(it -> deserted.remove(it.group()));
    return deserted;
  }

  /** Returns the counted processes that may read a changed key. */
  List<ReaderProcess> readers() {
    return where(it -> it.mayRead() && (!hasStopped(it) || it.fault().isPresent()));
  }

  /** Returns the running processes of the groups in which none has answered a round. */
  List<ReaderProcess> inSilentGroups(int round) {
    return byGroup(running()).values().stream()
        .filter(group -> group.stream().noneMatch(it -> it.hasAnswered(round)))
        .flatMap(List::stream)
        .toList();
  }

  void askFirst(ReaderProcess member) {
    first.add(member.session());
  }

  /** Notes that all processes of this group on this host may stop now. */
  void restarting(ReaderProcess target) {
    where(it -> it.group().equals(target.group()) && it.host().equals(target.host()))
        .forEach(it -> restarted.add(it.session()));
  }

  long newestSession() {
    return all.isEmpty() ? 0 : all.lastKey();
  }

  static SortedMap<ReaderGroup, List<ReaderProcess>> byGroup(List<ReaderProcess> members) {
    return members.stream()
        .collect(Collectors.groupingBy(ReaderProcess::group, TreeMap::new, Collectors.toList()));
  }

  /**
   * Sorts the processes in which a stage proves most to the front. Among equals the newest comes
   * first, because a deployment stops the oldest, and because a parent is older than its workers.
   */
  static List<ReaderProcess> bestFirst(List<ReaderProcess> members) {
    return members.stream()
        .sorted(
            Comparator.comparingInt(ReaderProcess::idleness)
                .thenComparingInt(it -> -it.keys(Use.LIVE).size())
                .thenComparing(it -> !it.was(Baseline.PASSING))
                .thenComparingLong(it -> -it.session()))
        .toList();
  }

  /** Returns the processes that have answered a round and can try the candidate, the best first. */
  List<ReaderProcess> able(int round) {
    return bestFirst(where(it -> it.hasAnswered(round) && it.canTry() && !isRestarted(it)));
  }

  /** Returns the processes of a stage. A number or a percentage applies to each group. */
  List<ReaderProcess> select(String step, int round) {
    if (step.contains("=")) {
      return able(round).stream().filter(it -> it.hasLabel(step)).toList();
    }
    long number = Long.parseLong(step.replace("%", ""));
    List<ReaderProcess> pool =
        Stream.concat(canaries().stream(), able(round).stream()).distinct().toList();
    return byGroup(pool).values().stream()
        .flatMap(
            group ->
                group.stream()
                    .limit(step.endsWith("%") ? (number * group.size() + 99) / 100 : number))
        .toList();
  }

  /** Returns the best processes of each group. */
  static List<ReaderProcess> bestOfEachGroup(List<ReaderProcess> members, int count) {
    return byGroup(bestFirst(members)).values().stream()
        .flatMap(group -> group.stream().limit(count))
        .toList();
  }

  /**
   * Returns another process that could try a key. Returns empty if the key has had its chance in a
   * process that is no more idle than the others.
   */
  Optional<ReaderProcess> furtherReader(ReaderGroup group, Key key, int round) {
    Predicate<ReaderProcess> isPeer = it -> it.group().equals(group);
    Predicate<ReaderProcess> hasKey = isPeer.and(it -> it.useOf(key).equals(Optional.of(Use.LIVE)));
    List<ReaderProcess> tried = canaries().stream().filter(hasKey).toList();
    List<ReaderProcess> able =
        able(round).stream()
            .filter(hasKey)
            .filter(it -> tried.stream().allMatch(canary -> it.idleness() < canary.idleness()))
            .toList();
    if (able.isEmpty() || where(isPeer.and(this::wasRecycled)).size() >= RECYCLED_MAX) {
      return Optional.empty();
    }
    // If the newest process has stopped, the next one comes from the other end. But the oldest
    // process of a server with workers is its master, which serves nothing.
    boolean takesNewest =
        stoppedCanaries().stream().filter(isPeer).count() % 2 == 0 || hasLostWorker(group);
    return Optional.of(able.get(takesNewest ? 0 : able.size() - 1));
  }
}
