/**
 * Runs real servers under faults and observes them through real clients. The simulator's reference
 * model replays the log and checks the clients' answers.
 *
 * <p>Start with {@link io.quorate.server.blackbox.BlackBox} and {@link
 * io.quorate.server.blackbox.HistoryJudge}.
 */
@NullMarked
package io.quorate.server.blackbox;

import org.jspecify.annotations.NullMarked;
