/**
 * Runs real recipes on real clients in the simulated time, network and ensemble of {@code
 * io.quorate.server.sim}. A run uses one seed and one thread.
 *
 * <p>This package uses the simulator only through {@link io.quorate.server.sim.SimEnvironment}. The
 * checkers of {@code io.quorate.recipes.history} examine the history, as they do for real
 * processes.
 *
 * <p>Start with {@link io.quorate.recipes.sim.RecipeSimMain} (the command), {@link
 * io.quorate.recipes.sim.RecipeWorkload} (one run) and {@link io.quorate.recipes.sim.SimProcess}
 * (the process of a client).
 *
 * <h2>Rules of the job {@code turns}</h2>
 *
 * <p>Each process sends bursts of calls for one lock, with mixed options, timeouts, cancellations
 * and recalls. Other holders take the same lock like Curator, with the czxid as their token.
 * Further bursts go to a read-write lock and a semaphore. At the end, each process must get the
 * lock while the others keep it busy, and must leave no ephemeral znode behind.
 *
 * <ul>
 *   <li>{@code TokensGrow}: Each exclusive grant has a higher token than the one before it.
 *   <li>{@code CallsKeepTheirOrder}: A process serves its calls in the order of their arrival.
 *   <li>{@code WaiterIsNotOvertaken}, {@code TurnEnds}: A turn serves no later call and starts no
 *       grant after 20 ms, unless it is cached and alone.
 *   <li>{@code ReleaseEndsTheGrant}: The servers refuse the guard of a released grant, even one
 *       taken before the release.
 *   <li>{@code CallEnds}: No call outlasts its timeout and the time for the servers to answer.
 * </ul>
 *
 * <h2>Rule of the job {@code semaphore}</h2>
 *
 * <p>{@code PermitsFitTheLimit}: While processes change the limit, each grant fits into it at some
 * instant of its wait, beside all held permits.
 *
 * <h2>Rules of the job {@code queue}</h2>
 *
 * <p>Each process puts items with keys, ids, priorities and delays. Its consumers commit each item
 * to a model of the database of ADR 0059. In every preset, they also fail, freeze and crash.
 *
 * <ul>
 *   <li>{@code NoItemIsLost}, {@code OneEffect}: Each confirmed item has exactly one effect, even
 *       if its put is repeated with its id.
 *   <li>{@code RefusalIsTrue}: An item whose puts were all refused has no effect.
 *   <li>{@code KeysKeepTheirOrder}: The items of a key take effect in the order of their puts.
 *   <li>{@code OneAtATime}, {@code TokensGrow}: An item or a key has one holder, and each delivery
 *       of an item has a higher token.
 *   <li>{@code NotEarly}: No item is taken before its delay has passed in log time.
 *   <li>{@code NoItemIsStuck}: After the faults, the queue drains, and keeps no record of a key.
 * </ul>
 *
 * <h2>Rules of the job {@code rollout}</h2>
 *
 * <p>Four to six processes read two keys. Their writes are plain, forced, asked or staged. A value
 * can be invalid, harm the health of a process, or crash it or its check. In every preset, the job
 * also kills, freezes and isolates drivers and <i>canaries</i>, the processes that use a candidate.
 *
 * <ul>
 *   <li>{@code OneIsAskedFirst}, {@code SilenceRefuses}: A check crashes at most one process, and
 *       no release is stored without an answer.
 *   <li>{@code StoredInLastStage}, {@code EachKeyHasEvidence}: A value is stored only after the
 *       last stage, and after a process has used it or started with it.
 *   <li>{@code AtMostOneStart}, {@code UnreadyUntilHealthy}, {@code FailedStartIsRestarted}: One
 *       start gets the candidate. If it fails, it never becomes ready, and is restarted.
 *   <li>{@code OthersGetStoredValue}: No candidate reaches any other starting reader, a local copy
 *       or {@code Config.update}.
 *   <li>{@code OnlyChosenTry}: A stage keeps to its number or label, even if a canary dies.
 *   <li>{@code StagePasses}: A stage needs its time, its check, its approval, and a fresh, healthy
 *       answer of each canary.
 *   <li>{@code ReturnsWithoutContact}, {@code CandidateIsTriedOnce}: A canary whose session is in
 *       doubt drops the candidate for good.
 *   <li>{@code CandidateEndsWithDriver}: A canary drops the candidate within a session timeout
 *       after the rollout or its session ends.
 *   <li>{@code WholeReleases}: A reader uses valid stored values, with at most one whole candidate
 *       on top.
 *   <li>{@code NoWriteIsLost}: No rollout replaces a competing write.
 *   <li>{@code OutcomeIsTrue}: The result that the writer gets agrees with the log.
 *   <li>{@code AllEndOnOneRelease}: Connected readers get the stored values. At the end, all
 *       report, and no candidate is left. If a plain or forced write has stored an invalid value,
 *       each reader may keep its last valid one.
 * </ul>
 *
 * <p>The writers of {@code rollout} work for 30 s. The other jobs stop their load when the faults
 * end. On slow disks they can write faster than a learner can, and the leader rightly does not
 * promote a learner that is behind.
 */
@NullMarked
package io.quorate.recipes.sim;

import org.jspecify.annotations.NullMarked;
