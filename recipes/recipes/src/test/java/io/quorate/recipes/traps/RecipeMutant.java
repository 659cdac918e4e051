package io.quorate.recipes.traps;

import io.quorate.server.mutant.Mutant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A bug that other recipe libraries have had, and the test that must fail with it.
 *
 * @param test a method below {@code io.quorate}, or a trap of a contract
 */
public record RecipeMutant(Mutant mutant, String test) {
  /** The time limit for one test, including the start of its servers. */
  private static final int SECONDS_MAX = 120;

  private static final String RECIPES = "recipes/recipes/src/main/java/io/quorate/recipes/";
  private static final String KERNEL = RECIPES + "lock/internal/";
  private static final String DISPATCH =
      "core-client/client/src/main/java/io/quorate/client/dispatch/";

  public static final List<RecipeMutant> ALL =
      List.of(
          mutant(
              "adopt-a-dying-sessions-znode",
              RECIPES + "group/internal/KeptZnode.java",
              "            replace(found.stat().czxid());\n",
              "            onStored(found.stat(), now().data());\n",
              "recipes.discovery.DiscoveryTrapsTest#d3_ownZnodeOfAnotherSession_isReplacedInOneStep_andOutlivesThatSession"),
          mutant(
              "release-by-path",
              KERNEL + "Ephemeral.java",
              "    ops.add(Op.checkCzxid(path, czxid));\n",
              "    ops.add(Op.check(path, -1));\n",
              "recipes.lock.LockTrapsTest#releaseOfAPlaceWhoseNameWasGivenAnew_takesNothingFromItsNewOwner"),
          mutant(
              "lost-by-wall-clock",
              KERNEL + "ZnodeGrant.java",
              "OwnZnode.earlier(presence.safeUntil(), holdUntil)",
              """
              OwnZnode.earlier(
                  Deadline.after(
                      presence.safeUntil().remaining(),
                      () -> System.currentTimeMillis() * 1_000_000),
                  holdUntil)
              """,
              "recipes.traps.WallClockTest#nobodyReadsIt"),
          mutant(
              "order-by-name",
              KERNEL + "LockQueue.java",
              "this.order = orderFrom(origin(unordered));",
              "this.order = Comparator.comparing(QueueEntry::name);",
              "recipes.lock.internal.LockQueueTest#c22_numbersThatWrapped_comeAfterThoseBeforeTheWrap"),
          mutant(
              "update-by-delete-and-create",
              RECIPES + "group/internal/KeptZnode.java",
              "multiAsync(Op.checkCzxid(path, czxid), Op.set(path, data, version)),",
              "multiAsync(Op.delete(path), Op.create(path, data, CreateMode.EPHEMERAL)),",
              "recipes.discovery.DiscoveryTrapsTest#d7_updatedThenSessionLost_theNewestPayloadIsRegistered"),
          mutant(
              "wake-everybody",
              KERNEL + "LockPolicy.java",
              "new Decision.Wait(blocker.name(),",
              "new Decision.Wait(\"\",",
              "recipes.traps.LockContractTest#C17"),
          mutant(
              "callback-on-the-io-thread",
              DISPATCH + "CallbackDispatcher.java",
              "    Runner start;\n    lock.lock();\n",
              """
                  if (executor != null) {
                    action.run();
                    return;
                  }
                  Runner start;
                  lock.lock();
              """,
              "client.dispatch.CallbackDispatcherTest#givenExecutor_getsOneTaskForManyCallbacks"),
          mutant(
              "watch-only-the-predecessor",
              KERNEL + "OwnZnode.java",
              "client.getAsync(znode.path(), new Watcher())",
              "client.getAsync(znode.path())",
              "recipes.lock.DistributedLockTest#ownZnodeDeletedAfterTheHolderHasReadIt_isALoss"),
          mutant(
              "lead-on-after-lost",
              RECIPES + "lock/internal/work/Tenure.java",
              "    grant.onLost(loss -> executor.execute(this::end));\n",
              "",
              "recipes.traps.LeaderContractTest#C6"),
          mutant(
              "half-a-transaction",
              RECIPES + "internal/follow/TransactionBatcher.java",
              "newest.get(0).zxid() == event.zxid()",
              "newest.get(0).zxid() < 0",
              "recipes.internal.follow.TransactionBatcherTest#taskThatIsQueuedBetweenTwoEvents_runsAfterTheirWholeTransaction"),
          mutant(
              "next-permit-not-woken",
              KERNEL + "PermitPolicy.java",
              "!queue.after(request).isEmpty()",
              "queue.after(request).isEmpty()",
              "recipes.RequestCountsTest#permitAfterAWait_wakesTheWaiterBehindIt"),
          mutant(
              "cached-grants-share-a-token",
              KERNEL + "Turn.java",
              "new TurnGrant(owner, this, znode, tokens.take())",
              "new TurnGrant(owner, this, znode, znode.fencingToken())",
              "recipes.lock.CachedLockTest#lateTransactionOfAnEarlierGrant_isRefused"),
          mutant(
              "try-fails-at-an-idle-holder",
              KERNEL + "LockQueue.java",
              "isCachedHolder ? TIME_TO_YIELD : Duration.ZERO",
              "Duration.ZERO",
              "recipes.lock.ShortWaitTest#idleHolderThatYieldsSlowly_isWaitedFor"),
          mutant(
              "idle-mark-is-a-recall",
              KERNEL + "OwnZnode.java",
              "    ownWrites.incrementAndGet();\n",
              "",
              "recipes.lock.CachedLockTest#idleHolder_isShownAsSuch_untilItUsesTheLock"),
          mutant(
              "reader-trusts-its-neighbours",
              KERNEL + "LockPolicy.java",
              "!listing.extent().hasAllEarlier()",
              "false",
              "recipes.lock.LongQueueTest#reader_seesAWriterFarAhead"),
          mutant(
              "permit-trusts-its-neighbours",
              KERNEL + "PermitPolicy.java",
              "!listing.extent().hasAllEarlier()",
              "false",
              "recipes.lock.LongQueueTest#permit_countsTheHoldersFarAhead"),
          mutant(
              "count-a-permit-twice",
              KERNEL + "LockQueue.java",
              "mapToLong(QueueEntry::permits)",
              "mapToLong(each -> 2L * each.permits())",
              "recipes.lock.DistributedSemaphoreTest#permits_areGrantedUpToTheLimit"));

  private static RecipeMutant mutant(
      String name, String file, String right, String wrong, String test) {
    return new RecipeMutant(new Mutant(name, file, right, wrong), test);
  }

  /**
   * The result of a hunt.
   *
   * @param found whether the test ran to its end and failed
   * @param text a readable description
   */
  record Outcome(boolean found, String text) {}

  /**
   * Runs the test in a JVM with the mistake, and once more without it.
   *
   * @param work an empty directory
   */
  Outcome run(Path work) throws IOException, InterruptedException {
    return run(mutant.java(mutant.compile(work), arguments()), work);
  }

  Outcome runWithout(Path work) throws IOException, InterruptedException {
    return run(Mutant.javaWithout(arguments()), work);
  }

  private Outcome run(ProcessBuilder command, Path work) throws IOException, InterruptedException {
    Path log = work.resolve("log");
    long begin = System.nanoTime();
    Process process = command.redirectOutput(log.toFile()).start();
    try {
      boolean ended = process.waitFor(SECONDS_MAX, TimeUnit.SECONDS);
      long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begin);
      String said =
          Files.readString(log)
              .lines()
              .filter(line -> line.startsWith(OneTest.SAYS))
              .findFirst()
              .orElse("no result within " + SECONDS_MAX + " s");
      boolean found = ended && process.exitValue() == OneTest.FAILED;
      return new Outcome(found, "%s in %d s, %s".formatted(mutant, seconds, said));
    } finally {
      process.destroyForcibly();
    }
  }

  private List<String> arguments() {
    List<String> arguments = new ArrayList<>();
    String[] parts = test.split("#");
    String method = parts[1];
    if (method.startsWith("C")) {
      arguments.add("-D" + RecipeContract.ONLY + "=" + method);
      method = "stands(" + CommonTrap.class.getName() + ")";
    }
    arguments.add(OneTest.class.getName());
    arguments.add("io.quorate." + parts[0] + "#" + method);
    return arguments;
  }

  @Override
  public String toString() {
    return mutant.name();
  }
}
