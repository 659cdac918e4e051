package io.quorate.recipes.config.internal.writer;

import io.quorate.recipes.config.internal.protocol.RoundAnswer.Baseline;
import io.quorate.recipes.config.internal.protocol.Use;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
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

  private final Options options;
  private final SortedMap<Long, ReaderProcess> all = new TreeMap<>();

  /** The sessions that use the candidate, or have used it. */
  private final Set<Long> chosen = new TreeSet<>();

  /** The sessions that were asked before the others. */
  private final Set<Long> first = new TreeSet<>();

  private final Set<Long> stopped = new HashSet<>();
  private final Set<Long> pardoned = new HashSet<>();

  /** The sessions that a restart command may end in any way. */
  private final Set<Long> restarted = new HashSet<>();

  ReaderProcesses(Options options) {
    this.options = options;
  }

  /**
   * Takes over the running processes. One that has vanished without a word stays known, because its
   * application may only be cut off.
   *
   * @param farewells the reports whose readers have stopped in order
   */
  void update(Collection<ReaderProcess> running, Set<String> farewells) {
    Set<Long> live = running.stream().map(ReaderProcess::session).collect(Collectors.toSet());
    for (ReaderProcess old : List.copyOf(all.values())) {
      if (!old.isGone() && !live.contains(old.session())) {
        boolean hasStopped = farewells.containsAll(old.reports()) || isRestarted(old);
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
            isChosen(it) && hasStopped(it) && !isRestarted(it) && !pardoned.contains(it.session()));
  }

  /** The stops so far say nothing about the next observation. */
  void pardonStops() {
    pardoned.addAll(stopped);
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

  /** Returns whether any of them is new. */
  boolean choose(Collection<ReaderProcess> more) {
    return chosen.addAll(more.stream().map(ReaderProcess::session).toList());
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
            Comparator.<ReaderProcess>comparingInt(
                    it -> it.traffic().map(t -> t.serves() ? 0 : 2).orElse(1))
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
}
