/**
 * The znodes and the state of a job, which the command line and the console read too.
 *
 * <ul>
 *   <li>{@code job-state} is JSON with the next period, the open attempt and the last 20 attempts.
 *   <li>{@code job-run} is ephemeral, and exists during a run. Its czxid is the fencing token.
 *   <li>{@code job-switch} has the text {@code paused}, or no data.
 *   <li>{@code job-request} exists from the request of a manual run until its start.
 *   <li>{@code runner-RANDOM} is ephemeral. It has the health of one process, from 0 to 3, or
 *       {@code ABSENT}.
 * </ul>
 *
 * <p>A job has no leader. The healthy process with the highest name starts each run, and only one
 * can create {@code job-run}. A process is absent while its lost attempt still runs, while it
 * cannot read the state or the switch, and for a backoff after its executor or schedule has failed.
 * A run costs two writes, and an idle job none.
 *
 * <p>In the table {@code quorate_fence}, the rows {@code PATH/job-state} and {@code
 * PATH/job-request} have the last committed planned times.
 */
@NullMarked
package io.quorate.recipes.job.internal;

import org.jspecify.annotations.NullMarked;
