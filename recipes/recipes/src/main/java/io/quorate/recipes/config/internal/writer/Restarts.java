package io.quorate.recipes.config.internal.writer;

import io.quorate.recipes.config.internal.protocol.Order;
import io.quorate.recipes.config.internal.protocol.Order.Step;
import io.quorate.recipes.config.internal.protocol.RoundAnswer.Baseline;
import io.quorate.recipes.config.internal.protocol.TrialState;
import io.quorate.recipes.config.internal.protocol.Use;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The trials by a restart. Each group has one ticket, which the first process that starts gets. A
 * ticket is never given away again, so a value that ends a start causes no crash loop. Pure.
 */
final class Restarts {
  /** RFC 1123. A reader names its own host, and the name reaches a shell command. */
  private static final Pattern HOST =
      Pattern.compile("(?i)[a-z0-9]([a-z0-9-]*[a-z0-9])?(\\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*");

  private static final Pattern APPLICATION = Pattern.compile("(\\w[\\w.-]*)?");

  /** The one start of a group. */
  static final class Start {
    final ReaderGroup group;

    /** The session that has claimed it; 0 until then. */
    long ticket;

    /** The process as it was seen last. Its session can change once while it starts. */
    @Nullable ReaderProcess process;

    boolean isReady;
    boolean isRevoked;

    /** Whether the command that replaces a withdrawn start is still running. */
    boolean isRestarting;

    /** After a failure, a session above this one has replaced the process; 0 without a command. */
    long replacedAbove;

    Start(ReaderGroup group) {
      this.group = group;
    }
  }

  private final Options options;
  private final ReaderProcesses members;
  private final SortedMap<ReaderGroup, Start> starts = new TreeMap<>();
  private final List<ReaderProcess> due = new ArrayList<>();

  /** The groups on each host, including those that read no changed value. */
  private Map<String, Set<ReaderGroup>> hosts = Map.of();

  Restarts(Options options, ReaderProcesses members) {
    this.options = options;
    this.members = members;
  }

  void see(Map<String, Set<ReaderGroup>> groupsByHost) {
    hosts = groupsByHost;
  }

  boolean has(ReaderGroup group) {
    return starts.containsKey(group);
  }

  Collection<Start> all() {
    return starts.values();
  }

  /** Returns whether a process has begun to start with the new values. */
  boolean hasBegunAny() {
    return all().stream().anyMatch(it -> it.ticket != 0);
  }

  void offer(ReaderGroup group) {
    starts.put(group, new Start(group));
  }

  /** Grants the ticket to a process that claims it. Returns whether there is one. */
  boolean grant(Start start) {
    Optional<ReaderProcess> claimant =
        members.all().stream()
            .filter(it -> it.group().equals(start.group) && options.counts(it) && !it.isGone())
            .filter(it -> it.is(TrialState.CLAIMING) && it.answers().size() == it.reports().size())
            .filter(it -> it.answers().stream().allMatch(one -> one.ticket() == it.session()))
            .findFirst();
    claimant.ifPresent(
        it -> {
          start.ticket = it.session();
          start.process = it;
        });
    return claimant.isPresent();
  }

  /** Returns the running process with the ticket. */
  Optional<ReaderProcess> processOf(Start start) {
    Optional<ReaderProcess> process =
        members.all().stream()
            .filter(it -> it.group().equals(start.group) && !it.isGone())
            .filter(it -> it.answers().stream().anyMatch(one -> one.ticket() == start.ticket))
            .max(Comparator.comparingLong(ReaderProcess::session));
    start.process = process.orElse(start.process);
    return process;
  }

  /**
   * Returns the process to restart for a group. It may have an {@link #obstacleToTrial}.
   *
   * @param round the last one that all processes had to answer
   */
  Optional<ReaderProcess> targetIn(ReaderGroup group, int round) {
    return members.where(it -> it.group().equals(group) && !it.isGone()).stream()
        .min(
            Comparator.<ReaderProcess, Boolean>comparing(
                    it -> obstacleToTrial(it, round).isPresent())
                .thenComparing(it -> it.keys(Use.START).isEmpty())
                .thenComparing(members::isChosen));
  }

  /** Returns why the command must not run for a process. */
  Optional<String> obstacle(ReaderProcess it) {
    Set<String> named = Objects.requireNonNullElse(options.restartable(), Set.of());
    String identity = it.group().identity();
    if (!named.contains(identity) && !options.stages().identities().contains(identity)) {
      return Optional.of(
          "neither the writer nor a policy names its identity. Add --restart-identity " + identity);
    }
    if (!HOST.matcher(it.host()).matches()) {
      return Optional.of("its host '" + it.host() + "' is no valid host name");
    }
    if (!APPLICATION.matcher(it.group().application()).matches()) {
      return Optional.of("the name of its application has special characters");
    }
    Set<ReaderGroup> others = new TreeSet<>(hosts.getOrDefault(hostKey(it.host()), Set.of()));
    others.remove(it.group());
    return others.stream().findFirst().map(other -> other + " also runs on its host " + it.host());
  }

  /**
   * Returns the {@link #obstacle}, or else the lack of another instance that answers and serves.
   */
  Optional<String> obstacleToTrial(ReaderProcess it, int round) {
    boolean hasPeer =
        members.where(peer -> peer.hasAnswered(round) && peer.isRunning()).stream()
            .filter(peer -> !peer.was(Baseline.FAILING) || it.was(Baseline.FAILING))
            .anyMatch(peer -> peer.group().equals(it.group()) && !peer.host().equals(it.host()));
    Optional<String> obstacle = obstacle(it);
    return obstacle.isPresent() || hasPeer || options.restartsOnlyInstance()
        ? obstacle
        : Optional.of(
            "it is the only instance that serves. Start a second one, or add"
                + " --restart-only-instance");
  }

  /** Host names ignore the case, and one host has a short and a full name. */
  static String hostKey(String host) {
    return host.matches("[\\d.]+") ? host : host.toLowerCase(Locale.ROOT).split("\\.", 2)[0];
  }

  void run(ReaderProcess target) {
    members.restarting(target);
    due.add(target);
  }

  /** Returns the processes for which the command must run now, each only once. */
  List<ReaderProcess> takeDue() {
    List<ReaderProcess> taken = List.copyOf(due);
    due.clear();
    return taken;
  }

  /** Returns the process that runs with the stored values in place of a withdrawn start. */
  Optional<ReaderProcess> replacementOf(Start start) {
    return members.running().stream()
        .filter(it -> !start.isRestarting && processOf(start).isEmpty())
        .filter(it -> it.group().equals(start.group) && it.isRunning())
        .filter(it -> it.session() > start.replacedAbove)
        .findFirst();
  }

  /** Returns the part of an order that concerns the starts. */
  Order.Starts toOrder(Step step, Duration grace) {
    return new Order.Starts(
        all().stream()
            .filter(it -> step == Step.STORED || (step == Step.TRY && it.ticket == 0))
            .map(it -> it.group.application())
            .toList(),
        all().stream().filter(it -> it.ticket != 0 && !it.isRevoked).map(it -> it.ticket).toList(),
        grace.toMillis());
  }
}
