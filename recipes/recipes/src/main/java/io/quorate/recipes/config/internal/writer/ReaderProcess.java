package io.quorate.recipes.config.internal.writer;

import io.quorate.data.internal.Zxid;
import io.quorate.recipes.config.internal.protocol.Fault;
import io.quorate.recipes.config.internal.protocol.Key;
import io.quorate.recipes.config.internal.protocol.RequestTotals;
import io.quorate.recipes.config.internal.protocol.RoundAnswer;
import io.quorate.recipes.config.internal.protocol.RoundAnswer.Baseline;
import io.quorate.recipes.config.internal.protocol.TrialState;
import io.quorate.recipes.config.internal.protocol.Use;
import io.quorate.recipes.config.internal.protocol.Verdict;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A process that reads a changed value, with the proven answers of its readers.
 *
 * @param name the name that it gives itself, and its login
 * @param reports the path of each reader's report; empty if the process has gone
 * @param values the indexes of the changed values that it follows
 * @param isTrusted whether it can certainly read a changed value, even if it has not answered
 * @param isRunning whether it has applied stored values, and needs no restart
 * @param unreadable why one of its reports cannot be read; otherwise empty
 */
record ReaderProcess(
    long session,
    String name,
    ReaderGroup group,
    String host,
    Map<String, String> labels,
    List<String> reports,
    List<Integer> values,
    List<RoundAnswer> answers,
    boolean isTrusted,
    boolean isRunning,
    String unreadable) {

  /** Joins the readers of one session. */
  ReaderProcess and(ReaderProcess other) {
    return new ReaderProcess(
        session,
        name,
        group,
        host,
        labels,
        Stream.concat(reports.stream(), other.reports.stream()).toList(),
        Stream.concat(values.stream(), other.values.stream()).toList(),
        Stream.concat(answers.stream(), other.answers.stream()).toList(),
        isTrusted || other.isTrusted,
        isRunning && other.isRunning,
        unreadable.isEmpty() ? other.unreadable : unreadable);
  }

  ReaderProcess gone() {
    return new ReaderProcess(
        session,
        name,
        group,
        host,
        labels,
        List.of(),
        values,
        answers,
        isTrusted,
        false,
        unreadable);
  }

  boolean isGone() {
    return reports.isEmpty();
  }

  /** Returns whether both are workers of one server, or its master and a worker. */
  boolean sharesServerWith(ReaderProcess other) {
    return !host.isEmpty() && host.equals(other.host) && group.equals(other.group);
  }

  boolean hasUsedCandidate() {
    return is(TrialState.TRYING) && answers.stream().allMatch(it -> it.unused().isEmpty());
  }

  boolean hasName(String given) {
    return name.equals(given)
        || name.startsWith(given + " [")
        || Zxid.format(session).equals(given);
  }

  boolean hasLabel(String label) {
    return labels.entrySet().stream()
        .anyMatch(it -> label.equals(it.getKey() + "=" + it.getValue()));
  }

  boolean hasAnswered(int round) {
    return !isGone()
        && answers.size() == reports.size()
        && answers.stream().allMatch(it -> it.round() >= round);
  }

  boolean isProvisional() {
    return answers.stream().anyMatch(RoundAnswer::provisional);
  }

  /** Returns whether one of its readers is in a state. */
  boolean is(TrialState state) {
    return answers.stream().anyMatch(it -> it.standing() == state);
  }

  boolean isStarting() {
    return is(TrialState.CLAIMING) || is(TrialState.STARTING);
  }

  Stream<Verdict> verdicts() {
    return answers.stream().flatMap(it -> Stream.ofNullable(it.verdict()));
  }

  boolean hasVerdict() {
    return verdicts().findAny().isPresent();
  }

  /** A process without a verdict may read a changed key. */
  boolean mayRead() {
    return !hasVerdict() || verdicts().anyMatch(it -> it.reads() || it.rejects());
  }

  boolean canTry() {
    return !is(TrialState.DROPPED) && verdicts().anyMatch(it -> it.canTry() && it.affects());
  }

  /** Returns the most demanding use among its readers. */
  Optional<Use> useOf(Key key) {
    return verdicts().flatMap(it -> it.useOf(key).stream()).min(Comparator.naturalOrder());
  }

  List<Key> keys(Use use) {
    return verdicts().flatMap(it -> it.keys(use).stream()).toList();
  }

  Optional<Fault> fault() {
    return verdicts().flatMap(it -> Stream.ofNullable(it.fault())).findFirst();
  }

  Optional<String> failure() {
    return answers.stream().map(RoundAnswer::failure).filter(it -> !it.isEmpty()).findFirst();
  }

  /** Returns whether one of its readers had this health before the candidate. */
  boolean was(Baseline health) {
    return answers.stream().anyMatch(it -> it.health() == health);
  }

  /** Returns 0 if it serves requests, 1 if it counts none, and 2 if it is known to serve none. */
  int idleness() {
    return traffic().map(it -> it.serves() ? 0 : 2).orElse(1);
  }

  boolean servesNothing() {
    return traffic().filter(it -> !it.serves()).isPresent();
  }

  /** All readers of a process count the same requests. */
  Optional<RequestTotals> traffic() {
    return answers.stream()
        .flatMap(it -> Stream.ofNullable(it.traffic()))
        .max(Comparator.comparingLong(it -> it.changed().served()));
  }
}
