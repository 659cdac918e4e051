package io.quorate.recipes.sim;

import io.quorate.server.mutant.Mutant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A deliberate bug in one source file of the client or the recipes, and the run that must find it.
 *
 * @param job the option for {@link RecipeSimMain}; null for the default jobs
 * @param preset the preset of the run
 * @param seed the first seed to try
 */
record SimMutant(Mutant edit, @Nullable String job, String preset, long seed) {
  private static final String RECIPES = "recipes/recipes/src/main/java/io/quorate/recipes/";
  private static final String KERNEL = RECIPES + "lock/internal/";

  private static final String WRITER = "internal/writer/RolloutMachine.java";
  private static final String READER = "internal/reader/ReaderMachine.java";

  static final List<SimMutant> ALL =
      List.of(
          new SimMutant(
              new Mutant(
                  "tenth-not-kept-back",
                  "core-client/client/src/main/java/io/quorate/client/session/SafeDeadline.java",
                  "    return timeoutNanos - timeoutNanos / 10;\n",
                  "    return timeoutNanos;\n"),
              null,
              "clock",
              4),
          new SimMutant(
              new Mutant(
                  "granted-without-a-read",
                  KERNEL + "LockPolicy.java",
                  "blocker == null\n",
                  "blocker == null || listing.atOneZxid()\n"),
              null,
              "calm",
              0),
          new SimMutant(
              new Mutant(
                  "every-deletion-is-a-release",
                  KERNEL + "Acquisition.java",
                  "      decide(mine, listing);\n",
                  "      follow(mine, Decision.grant());\n"),
              null,
              "calm",
              0),
          new SimMutant(
              new Mutant(
                  "place-of-one-who-gave-up",
                  KERNEL + "Acquisition.java",
                  "    if (over) {\n      remove(znode, List.of());\n      return;\n",
                  "    if (over) {\n      return;\n"),
              null,
              "calm",
              1),
          new SimMutant(
              new Mutant(
                  "cache-deaf-to-waiters",
                  KERNEL + "Caching.java",
                  "event -> cohort.update(this::stop)",
                  "event -> {}"),
              RecipeWorkload.CACHED_LOCK,
              "calm",
              0),
          new SimMutant(
              new Mutant(
                  "cache-ignores-earlier-waiters",
                  KERNEL + "Caching.java",
                  "queue.requests().size() == 1 && ",
                  ""),
              RecipeWorkload.CACHED_LOCK,
              "calm",
              0),
          new SimMutant(
              new Mutant(
                  "cache-grants-twice",
                  KERNEL + "Turn.java",
                  "return isTaken && !znode.isOver();",
                  "return isTaken && !znode.isOver() && !caching.isAlone();"),
              RecipeWorkload.CACHED_LOCK,
              "calm",
              0),
          new SimMutant(
              new Mutant(
                  "guard-outlives-cached-grant",
                  KERNEL + "AbstractGrant.java",
                  "givenBack ? node.failingGuard() : node.guard()",
                  "node.guard()"),
              RecipeWorkload.CACHED_LOCK,
              "calm",
              0),
          new SimMutant(
              new Mutant(
                  "smaller-limit-is-ignored",
                  KERNEL + "PermitPolicy.java",
                  "onLimit.accept(stored.limit());",
                  "stored = StoredLimit.of(stored.highest());"),
              RecipeWorkload.SEMAPHORE,
              "calm",
              0),
          new SimMutant(
              new Mutant(
                  "batch-grants-at-once",
                  KERNEL + "PermitQueue.java",
                  "turn == null || turn.isInUse()",
                  "turn == null"),
              RecipeWorkload.SEMAPHORE,
              "calm",
              0),
          new SimMutant(
              new Mutant(
                  "permits-share-a-token",
                  KERNEL + "Tokens.java",
                  "own.tailSet(next).first()",
                  "own.first()"),
              RecipeWorkload.SEMAPHORE,
              "calm",
              0),
          ofTurns("repeated-token", "Tokens.java", "return next++;", "return next;"),
          ofTurns(
              "endless-turn",
              "Turn.java",
              "waiter.ticket <= lastTicket && elapsedNanos() < lengthNanos",
              "true"),
          ofTurns("turn-ignores-its-time", "Turn.java", " && elapsedNanos() < lengthNanos", ""),
          ofTurns(
              "tokens-ignore-the-successor",
              "TokenRange.java",
              "Math.min(first, seen + 1)",
              "seen + 1"),
          ofTurns(
              "tokens-include-the-successor",
              "TokenRange.java",
              "Math.min(first, seen + 1)",
              "Math.min(first, seen) + 1"),
          ofTurns("guard-does-not-end-the-turn", "TurnGrant.java", "    turn.endWith(this);\n", ""),
          ofTurns(
              "newest-call-first",
              "Cohort.java",
              "waiters.iterator().next()",
              "waiters.stream().toList().get(waiters.size() - 1)"),
          ofTurns(
              "turn-hides-its-loss",
              "Turn.java",
              "grant.reportLoss(loss.cause(), loss.reason());",
              ""),
          ofRollouts("stored-early", WRITER, "stages.beginNext();", "conclusion.store();"),
          ofRollouts(
              "start-takes-the-candidate",
              "internal/reader/ConfigReader.java",
              "trial.state().usesCandidate() ? trial",
              "trial.state().usesCandidate() || delivery == null ? trial"),
          ofRollouts(
              "candidate-in-the-local-copy",
              "ConfigTexts.java",
              "Optional.ofNullable(lastComplete)",
              "Optional.ofNullable(followed.overlay == null ? lastComplete :"
                  + " followed.overlay.values())"),
          ofRollouts(
              "candidate-outlives-its-driver",
              READER,
              "hasFault() || isWithdrawn() || hasLostSession()",
              "hasFault() || hasLostSession()"),
          ofRollouts(
              "no-return-without-contact",
              READER,
              "hasFault() || isWithdrawn() || hasLostSession()",
              "hasFault() || isWithdrawn()"),
          new SimMutant(
              new Mutant(
                  "crash-counts-as-a-stop",
                  RECIPES + "config/internal/writer/ReaderProcesses.java",
                  "stoppedCleanly.containsAll(old.reports())",
                  "true"),
              RecipeWorkload.ROLLOUT,
              "session",
              21),
          ofRollouts(
              "stage-without-a-fresh-answer",
              WRITER,
              "  void checked() {\n    rounds.askAll(Phase.CONFIRMING);",
              "  void checked() {\n    rounds.enter(Phase.CONFIRMING);"),
          ofRollouts("health-is-ignored", READER, "failure = Texts.of(worse);", ""),
          ofRollouts(
              "all-check-at-once",
              READER,
              "          case FIRST -> facts.isNamed();",
              "          case FIRST -> true;"),
          ofRollouts(
              "silence-is-consent",
              "internal/writer/Asking.java",
              "  private void refuseSilence() {\n",
              "  private void refuseSilence() {\n"
                  + "if (options.mode() == Mode.ASKED) { conclusion.store(); return; }\n"),
          ofRollouts(
              "applied-counts-as-used",
              "internal/writer/Evidence.java",
              "!answer.unused().contains(listed)",
              "true"),
          ofRollouts(
              "key-without-a-reader-passes",
              "internal/writer/Judgement.java",
              "evidence.unread().stream().filter(it -> !options.excuses(it))",
              "Stream.<Key>empty()"),
          ofRollouts(
                  "ticket-is-given-again",
                  "internal/writer/RestartTrials.java",
                  "        if (process == null ||",
                  "if (process == null) { start.ticket = 0; hasGranted = true; continue; }\n"
                      + "if (process == null ||")
              .from("calm", 1),
          ofRollouts(
              "ready-before-healthy", READER, "last != null && last.failures().isEmpty()", "true"),
          ofRollouts(
              "failed-start-keeps-running",
              "internal/writer/Conclusion.java",
              "restarts.run(process);",
              "start.replacedAbove = 0;"),
          ofQueues(
              "item-ends-with-its-consumer",
              "Keeper.java",
              "core.layout.suspect(name, ticket, used, cause)",
              "core.layout.acknowledge(name, ticket, core.limits())"),
          ofQueues(
              "identity-changes-with-each-delivery",
              "HeldItem.java",
              "Long.toString(putMillis, ",
              "Long.toString(token, "),
          ofQueues(
              "returned-item-counts-as-finished",
              "QueueLayout.java",
              "String path = returnOf(ticket.serial());",
              "String path = returnOf(ticket.serial()); if (true) { return List.of(); }"),
          ofQueues(
              "key-is-sorted-by-priority",
              "QueueLayout.java",
              "prefix(\"{serial}\")",
              "prefix(\"0\".repeat(Ticket.SERIAL_CHARS))"),
          ofQueues("key-is-never-freed", "QueueLayout.java", ".passing(keys + \"/\" + key)", ""),
          ofJobs("lost-run-is-forgotten", "internal/JobState.java", "losses < LOSSES_MAX", "false"),
          ofJobs(
              "repetition-is-a-new-period",
              "internal/JobState.java",
              "new Attempt(last.plannedMillis, ",
              "new Attempt(last.plannedMillis + 1, "),
          ofJobs(
              "lost-run-blocks-the-job",
              "internal/JobZnodes.java",
              "return !children.containsKey(RUN)",
              "return !children.containsKey(RUN) &&"
                  + " !textOf(STATE).contains(\"\\\"retryMillis\\\":0\")"),
          ofJobs(
              "own-clock-skips-periods",
              "JobPlanner.java",
              "return hasAskedTime\n"
                  + "        ? skip(progress, view.statOf(JobZnodes.STATE).mtimeMillis())",
              "return true\n        ? skip(progress, nowMillis)"),
          ofJobs(
              "failed-period-is-not-listed",
              "internal/JobProgress.java",
              "ledger.with(ledger.periods().fail(run.afterMillis(), run.plannedMillis()))",
              "ledger"),
          ofJobs(
              "moved-period-runs-twice",
              "Timetable.java",
              "return isReplaced ? next(next) : next;",
              "return next;"),
          ofJobs(
              "back-fill-repeats-a-success",
              "RequestedPeriods.java",
              "while (planned <= lastMillis && finished.contains(planned)) {",
              "while (lastMillis < 0) {"),
          new SimMutant(
              new Mutant(
                  "item-without-a-common-name",
                  RECIPES + "group/PartitionZnodes.java",
                  "ZnodePath.child(path, Division.ITEM + item)",
                  "ZnodePath.child(path, Division.ITEM + item + '-' + id)"),
              RecipeWorkload.PARTITION,
              "calm",
              0),
          new SimMutant(
              new Mutant(
                  "rest-of-the-division-forgotten",
                  RECIPES + "group/internal/Division.java",
                  "(place < count % members.size() ? 1 : 0)",
                  "0"),
              RecipeWorkload.PARTITION,
              "calm",
              0));

  private static SimMutant ofTurns(String name, String file, String right, String wrong) {
    return new SimMutant(
        new Mutant(name, KERNEL + file, right, wrong), RecipeWorkload.TURNS, "session", 0);
  }

  private SimMutant from(String otherPreset, long otherSeed) {
    return new SimMutant(edit, job, otherPreset, otherSeed);
  }

  private static SimMutant ofRollouts(String name, String file, String right, String wrong) {
    return new SimMutant(
        new Mutant(name, RECIPES + "config/" + file, right, wrong),
        RecipeWorkload.ROLLOUT,
        "session",
        0);
  }

  private static SimMutant ofJobs(String name, String file, String right, String wrong) {
    return new SimMutant(
        new Mutant(name, RECIPES + "job/" + file, right, wrong),
        RecipeWorkload.SCHEDULE,
        "clock",
        0);
  }

  private static SimMutant ofQueues(String name, String file, String right, String wrong) {
    return new SimMutant(
        new Mutant(name, RECIPES + "queue/internal/" + file, right, wrong),
        RecipeWorkload.QUEUE,
        "session",
        0);
  }

  static Mutant ofName(String name) {
    return ALL.stream()
        .map(SimMutant::edit)
        .filter(mutant -> mutant.name().equals(name))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("unknown mutant " + name));
  }
}
