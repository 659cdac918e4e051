package io.quorate.recipes.config.internal;

import io.quorate.recipes.config.internal.ReaderReport.Answer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A process that reads a changed value, with the proven answers of its readers.
 *
 * @param reports the path of each reader's report; empty if the process has gone
 * @param isTrusted whether it can certainly read a changed value, even if it has not answered
 */
public record ReaderProcess(
    long session,
    String name,
    String application,
    Map<String, String> labels,
    List<String> reports,
    List<Answer> answers,
    boolean isTrusted) {

  /** Joins the readers of one session. */
  public ReaderProcess and(ReaderProcess other) {
    return new ReaderProcess(
        session,
        name,
        application,
        labels,
        Stream.concat(reports.stream(), other.reports.stream()).toList(),
        Stream.concat(answers.stream(), other.answers.stream()).toList(),
        isTrusted || other.isTrusted);
  }

  public ReaderProcess gone() {
    return new ReaderProcess(session, name, application, labels, List.of(), answers, isTrusted);
  }

  public boolean isGone() {
    return reports.isEmpty();
  }

  public boolean hasAnswered(int round) {
    return !isGone()
        && answers.size() == reports.size()
        && answers.stream().allMatch(it -> it.round() >= round);
  }

  public boolean isProvisional() {
    return answers.stream().anyMatch(Answer::provisional);
  }

  public boolean hasDecided(int round) {
    return rejection().isPresent() || (hasAnswered(round) && !isProvisional());
  }

  Stream<Verdict> verdicts() {
    return answers.stream().map(Answer::verdict);
  }

  /** A silent process counts as affected. */
  public boolean isAffected() {
    return !hasAnswered(1) || verdicts().anyMatch(it -> it.kind() != Verdict.Kind.UNAFFECTED);
  }

  public boolean canTry() {
    return verdicts().anyMatch(it -> it.kind() == Verdict.Kind.ACCEPTED);
  }

  public boolean hasUnprovenKeys() {
    return verdicts().anyMatch(it -> !it.unprovenKeys().isEmpty());
  }

  public Optional<String> rejection() {
    return verdicts().filter(Verdict::rejects).map(Verdict::reason).findFirst();
  }

  public Optional<String> failure() {
    return answers.stream().map(Answer::failure).filter(it -> !it.isEmpty()).findFirst();
  }

  /** Tells apart applications, and the readers of different values of the release. */
  public String role() {
    return application + answers.stream().map(Answer::via).distinct().sorted().toList();
  }

  public boolean hasLabel(String label) {
    return labels.entrySet().stream()
        .anyMatch(it -> label.equals(it.getKey() + "=" + it.getValue()));
  }

  /** Returns 0 for the processes in which a stage proves most. */
  public int weakness() {
    return (answers.stream().anyMatch(Answer::monitored) ? 0 : 2) + (hasUnprovenKeys() ? 1 : 0);
  }
}
