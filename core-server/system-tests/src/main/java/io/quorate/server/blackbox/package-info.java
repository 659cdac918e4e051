/**
 * Real servers under faults, seen by real clients from outside; what they were told is judged by
 * the reference model of the simulator, entry by entry of the log.
 *
 * <p>Starting points: {@link io.quorate.server.blackbox.BlackBox}, {@link
 * io.quorate.server.blackbox.HistoryJudge}.
 */
@NullMarked
package io.quorate.server.blackbox;

import org.jspecify.annotations.NullMarked;
