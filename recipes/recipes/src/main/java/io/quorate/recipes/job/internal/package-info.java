/**
 * The znodes and the state of a job, which the command line and the console read too.
 *
 * <ul>
 *   <li>{@code job-state} is JSON with the next period, the open attempt and the last 20 attempts.
 *   <li>{@code job-ledger} is JSON with the finished, failed, skipped and requested periods. Each
 *       transaction of a runner writes it together with the state.
 *   <li>{@code job-orders} is JSON with the orders of operators, until a runner has taken them
 *       over.
 *   <li>{@code job-failures} has a child with the cause for each of the last failed periods.
 *   <li>{@code job-run} is ephemeral, and exists during a run. Its czxid is the fencing token.
 *   <li>{@code job-switch} has the text {@code paused}, or no data.
 *   <li>{@code job-request} exists from the request of a manual run until its start.
 *   <li>{@code runner-v2-RANDOM} is ephemeral. It has the health of one process, from 0 to 3, or
 *       {@code ABSENT}. Older libraries use {@code runner-RANDOM}.
 *   <li>{@code off-RANDOM} is ephemeral, and stands for a process in which the job is turned off.
 * </ul>
 *
 * <p>A job has no leader. The healthy process with the highest name starts each run, unless its
 * last attempt has failed. Only one can create {@code job-run}. A process is absent while its lost
 * attempt still runs, while it cannot read the records, and for a backoff after its executor or
 * schedule has failed. A run costs two writes, and an idle job none.
 */
@NullMarked
package io.quorate.recipes.job.internal;

import org.jspecify.annotations.NullMarked;
