/**
 * The znodes and the messages by which the writer of a rollout and its readers talk.
 *
 * <p>{@code RolloutMachine} decides for the writer, and {@code ReaderMachine} for a reader. A
 * process is a session. A group is the processes with one application name and one login. See
 * docs/adr/0046-rollouts.md for the reasons.
 *
 * <h2>Znodes</h2>
 *
 * <p>All of them are ephemeral attachments, and have the permissions of their subject.
 *
 * <ul>
 *   <li>Each changed value has attachments in the topic {@code candidates}. {@code ID} has the new
 *       data, or null for a deletion. {@code ID.order} has the {@code Order}, and deleting it
 *       aborts. Deleting {@code ID.gate-N} approves stage N.
 *   <li>Each followed path has a {@code ReaderReport} with a random name for each reader, in the
 *       topic {@code readers}.
 *   <li>The lowest path above all values has the progress {@code ID} in the topic {@code rollouts}.
 *       If the writer may not write that path, the first value has it. Only people read it.
 * </ul>
 *
 * <h2>Protocol</h2>
 *
 * <p>The writer raises the round whenever it needs fresh answers. An answer contains its round, and
 * a hash of the nonce and the reader's session. The order names one of these steps:
 *
 * <ol>
 *   <li>{@code CALL}: three readers of each group show that they are alive.
 *   <li>{@code FIRST}: one reader of each group checks the candidate.
 *   <li>{@code ASK}: all readers check it. In stages, they also report their health and requests.
 *   <li>{@code TRY}: the chosen readers apply it, and check their health every second.
 *   <li>{@code DECIDE}: all readers check it for the last time.
 *   <li>{@code STORED}: each reader reports when its listeners have returned.
 *   <li>{@code WITHDRAW}: after a failure, readers return to the stored values. The writer restarts
 *       the processes that have started with the candidate.
 * </ol>
 *
 * <p>A reader drops a candidate for good if it rejects it, becomes unhealthy or loses its session.
 * It also does so if a part of the candidate disappears, or somebody writes one of the values.
 *
 * <p>A reader's verdict gives each changed key a use. A key with the use {@code START} or {@code
 * LIVE} needs evidence from the reader's group. For a start, the order names the application. A
 * starting reader holds back its first values and reports a claim, and the writer lists the first
 * such session as a ticket. Without an answer, the process starts with the stored values within 3
 * s.
 *
 * <p>An answer is provisional until the reader has checked its newest stored values, and while it
 * sees an older rollout in the step {@code DECIDE}. So the later of two releases is checked
 * together with the earlier one.
 *
 * <p>One multi stores the release and sets the orders, so it fails after an abort or in another
 * session. After stages, it also deletes the candidate, and checks the old versions and up to 100
 * reports. If the answer is lost, the writer looks for the release in the history. If it finds
 * none, it deletes an order, so that the multi cannot succeed later, and looks again.
 *
 * <h2>Unreadable records</h2>
 *
 * <p>A writer fails if it cannot read the policy. It takes an unreadable report for a refusal, if
 * the author can certainly read a changed value. It takes an unreadable order for a rollout in
 * stages. A reader that cannot read an order keeps the stored values, and says why in its report.
 *
 * <h2>What others can read</h2>
 *
 * <p>A report has the names of keys and the kinds of faults. Its only values are the numbers,
 * switches and enums that replace a removed key. It passes on the texts of {@code Quorate.health}
 * and of an HTTP reader's {@code problem} unchanged. The progress has no texts if its readers may
 * not read a changed value or a report.
 *
 * <p>The counter {@code quorate.recipes.config.verdicts} has the tags {@code values} ({@code
 * asked}, {@code candidate} or {@code stored}) and {@code outcome} ({@code accepted} or {@code
 * rejected}).
 */
@NullMarked
package io.quorate.recipes.config.internal.protocol;

import org.jspecify.annotations.NullMarked;
