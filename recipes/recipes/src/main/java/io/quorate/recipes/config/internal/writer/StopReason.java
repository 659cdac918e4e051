package io.quorate.recipes.config.internal.writer;

import static io.quorate.recipes.config.internal.protocol.Texts.time;
import static io.quorate.recipes.config.internal.writer.Sentences.keys;
import static io.quorate.recipes.config.internal.writer.Sentences.namesOf;

import io.quorate.recipes.config.internal.protocol.Key;
import io.quorate.recipes.config.internal.protocol.Texts;
import io.quorate.recipes.config.internal.writer.Evidence.Gap;
import java.time.Duration;
import java.util.List;

/**
 * A reason to stop a rollout, in words. No decision depends on the text.
 *
 * @param unproven the keys or applications that lack evidence, which the writer could excuse
 */
record StopReason(String text, List<String> unproven) {
  static StopReason of(String text) {
    return new StopReason(text, List.of());
  }

  // ---- answers

  static StopReason unreadableAnswer(ReaderProcess process) {
    return of(
        "the writer cannot read the answer of %s, so it counts as a refusal unless you overrule it. %s"
            .formatted(process.name(), Texts.reason(process.unreadable())));
  }

  static StopReason noAnswerOf(List<ReaderProcess> silent, Duration waited) {
    return of(namesOf(silent) + " did not answer within " + time(waited));
  }

  static StopReason noAnswerAtAll(List<ReaderProcess> readers, Duration waited) {
    return of("No process has answered within %s: %s".formatted(time(waited), namesOf(readers)));
  }

  static StopReason lostWhileChecking(ReaderProcess process, Duration waited) {
    String what = process.isGone() ? "has crashed" : "did not answer within " + time(waited);
    return of(
        "the process %s %s while it checked the values, so no other process was asked"
            .formatted(process.name(), what));
  }

  static StopReason stoppedWhileChecking(ReaderProcess process) {
    return of(
        "the process %s stopped while it checked the values, and no process of %s has answered"
            .formatted(process.name(), process.group()));
  }

  static StopReason refusedBy(String rejections) {
    return of("Refused by " + rejections);
  }

  static StopReason rejectedAfterStoring(String rejections) {
    return of("Rejected by " + rejections);
  }

  // ---- stages

  static StopReason rejectedBy(ReaderProcess process, String fault) {
    return of(process.name() + " rejected the value (" + fault + ")");
  }

  static StopReason unhealthy(ReaderProcess process, Duration inStage, String why) {
    return of(process.name() + " became unhealthy after " + time(inStage) + " (" + why + ")");
  }

  static StopReason stoppedWhileTaking(ReaderProcess process) {
    return of(process.name() + " stopped while it took the values");
  }

  static StopReason stoppedWhileUsing(List<ReaderProcess> stopped) {
    return of(namesOf(stopped) + " stopped while they used the values");
  }

  static StopReason crashed(ReaderProcess process, Duration inStage) {
    return of(process.name() + " crashed or lost its session after " + time(inStage));
  }

  static StopReason returnedToOldValue(ReaderProcess process, Duration inStage) {
    return of(process.name() + " returned to the old value after " + time(inStage));
  }

  static StopReason lateCheck() {
    return of("the check did not finish within " + time(Options.CHECK_TIMEOUT));
  }

  static StopReason nobodyMatches(String label) {
    return of("no process that can try the release matches " + label);
  }

  // ---- missing evidence

  static StopReason unknownKeys(List<Key> unknown) {
    String noun = unknown.size() == 1 ? "key " : "keys ";
    return new StopReason(
        "No running process knows the new " + noun + keys(unknown), Sentences.names(unknown));
  }

  static StopReason unreadKeys(List<Key> unread) {
    return new StopReason("no running process reads " + keys(unread), Sentences.names(unread));
  }

  static StopReason silentGroups(List<ReaderGroup> silent) {
    return new StopReason(
        "no process of "
            + Texts.list(silent.stream().map(ReaderGroup::toString).toList())
            + " has answered",
        silent.stream().map(ReaderGroup::application).toList());
  }

  static StopReason unused(Gap gap) {
    return new StopReason(
        "no process of %s has used %s or started with it".formatted(gap.group(), gap.key().name()),
        List.of(gap.key().name()));
  }

  // ---- restarts

  static StopReason cannotRestart(
      String need, List<Key> needed, ReaderProcess target, String obstacle) {
    return new StopReason(
        "the application %s. The command does not run for %s, because %s"
            .formatted(need, target.name(), obstacle),
        Sentences.names(needed));
  }

  static StopReason restartFailed(ReaderProcess target, String why) {
    return of("the restart of " + target.name() + " failed (" + why + ")");
  }

  static StopReason noStart(ReaderGroup group, List<Key> needed, Options options) {
    return new StopReason(
        "no process of %s has started with %s within %s.%s"
            .formatted(
                group,
                keys(needed),
                time(options.restartTimeout()),
                Sentences.restartAdvice(group, options)),
        Sentences.names(needed));
  }

  static StopReason startEnded(ReaderProcess process) {
    return of(
        process.name()
            + " began to start with the new values, and ended or gave up before it was ready");
  }

  static StopReason startFailed(ReaderProcess process, String why) {
    return of(
        process.name() + " started with the new values and did not become ready (" + why + ")");
  }

  static StopReason lateStart(ReaderProcess process, Duration waited) {
    return of(
        process.name()
            + " started with the new values and did not become ready within "
            + time(waited));
  }
}
