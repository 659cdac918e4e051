package io.quorate.recipes.config.internal.writer;

import static io.quorate.recipes.config.internal.protocol.Texts.sentence;

import io.quorate.recipes.config.RolloutStatus.Phase;
import io.quorate.recipes.config.internal.protocol.Key;
import io.quorate.recipes.config.internal.protocol.Order.Step;
import io.quorate.recipes.config.internal.protocol.TrialState;
import io.quorate.recipes.config.internal.writer.Evidence.Gap;
import io.quorate.recipes.config.internal.writer.Restarts.Start;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Tries the keys that an application reads only at its start, with one start in each group. Pure.
 */
final class RestartTrials {
  private final Options options;
  private final ReaderProcesses members;
  private final Evidence evidence;
  private final Restarts restarts;
  private final QuestionRounds rounds;
  private final Conclusion conclusion;

  RestartTrials(
      Options options,
      ReaderProcesses members,
      Evidence evidence,
      Restarts restarts,
      QuestionRounds rounds,
      Conclusion conclusion) {
    this.options = options;
    this.members = members;
    this.evidence = evidence;
    this.restarts = restarts;
    this.rounds = rounds;
    this.conclusion = conclusion;
  }

  /** Offers one start to each group. It restarts nothing unless it may restart all of them. */
  void begin(List<Gap> gaps) {
    SortedMap<ReaderGroup, List<Gap>> byGroup =
        gaps.stream().collect(Collectors.groupingBy(Gap::group, TreeMap::new, Collectors.toList()));
    List<String> news = new ArrayList<>();
    List<ReaderProcess> targets = new ArrayList<>();
    for (Map.Entry<ReaderGroup, List<Gap>> each : byGroup.entrySet()) {
      String need = Sentences.restartNeed(each.getKey(), each.getValue());
      ReaderProcess target = restarts.targetIn(each.getKey(), rounds.lastForAll()).orElse(null);
      if (options.restartable() == null || target == null) {
        news.add(Sentences.awaitsRestart(rounds.stage(), need, each.getKey(), options));
        continue;
      }
      List<Key> keys = each.getValue().stream().map(Gap::key).toList();
      Optional<String> obstacle = restarts.obstacleToTrial(target, rounds.lastForAll());
      if (conclusion.failsFor(
          obstacle.map(why -> StopReason.cannotRestart(need, keys, target, why)))) {
        return;
      }
      news.add(Sentences.inStage(rounds.stage(), need + ". " + Sentences.restarting(target)));
      targets.add(target);
    }
    news.forEach(conclusion::note);
    byGroup.keySet().forEach(restarts::offer);
    targets.forEach(restarts::run);
    rounds.order(Step.TRY, Phase.RESTARTING, members.canaries());
  }

  /**
   * Gives each start to the first process that claims it. When all are ready, the stage goes on.
   */
  void follow() {
    boolean hasGranted = false;
    for (Start start : restarts.all()) {
      if (start.ticket == 0) {
        hasGranted |= restarts.grant(start);
      } else if (!start.isReady) {
        ReaderProcess process = restarts.processOf(start).orElse(null);
        if (process == null || !(process.isStarting() || process.is(TrialState.STARTED))) {
          conclusion.fail(StopReason.startEnded(Objects.requireNonNull(start.process)));
          return;
        }
        start.isReady = !process.isStarting();
        if (start.isReady) {
          conclusion.note(Sentences.started(rounds.stage(), process));
          members.choose(List.of(process));
        }
      }
    }
    if (hasGranted) {
      rounds.order(Step.TRY, Phase.RESTARTING, members.canaries());
    } else if (restarts.all().stream().allMatch(it -> it.isReady)) {
      rounds.askAll(Phase.ASKING);
    }
  }

  void timedOut() {
    Start late = restarts.all().stream().filter(it -> !it.isReady).findFirst().orElseThrow();
    ReaderProcess process = late.process;
    if (process == null) {
      List<Key> keys =
          evidence.gaps().stream()
              .filter(it -> it.group().equals(late.group))
              .map(Gap::key)
              .toList();
      conclusion.fail(StopReason.noStart(late.group, keys, options));
    } else {
      late.isRevoked = true;
      conclusion.fail(StopReason.lateStart(process, options.restartTimeout()));
    }
  }

  /** The command for a withdrawn start has succeeded. */
  void commandSucceeded(ReaderProcess target) {
    restarts.all().stream()
        .filter(it -> it.group.equals(target.group()))
        .forEach(it -> it.isRestarting = false);
  }

  /** The restart command has failed. That does not matter if the start has begun. */
  void commandFailed(ReaderProcess target, String why) {
    StopReason failure = StopReason.restartFailed(target, why);
    for (Start start : restarts.all()) {
      if (start.group.equals(target.group()) && rounds.phase() == Phase.WITHDRAWING) {
        conclusion.note(sentence(failure.text()));
        start.replacedAbove = 0;
      } else if (start.group.equals(target.group()) && start.ticket == 0) {
        conclusion.fail(failure);
        return;
      }
    }
  }
}
