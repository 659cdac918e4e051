/**
 * Runs the program of a user, and ends it with all its child processes.
 *
 * <p>The command must be gone before another holder of its lock or leadership begins. The safe time
 * is the time in which the session cannot expire. Under a lock or a leadership, these events can
 * shorten the time of {@code --grace}:
 *
 * <ul>
 *   <li>If the servers do not answer, SIGTERM comes a fifth of {@code --session} before the safe
 *       time ends. SIGKILL comes 0.1 s before it ends.
 *   <li>If another client deletes the znode or ends the session, both signals come at once.
 *   <li>If this process is frozen, the {@code Watchdog} sends SIGKILL 0.1 s before the safe time
 *       ends.
 *   <li>If this process is killed, the {@code Watchdog} sends SIGKILL at once.
 * </ul>
 *
 * <p>Nothing can end the command while the whole machine or container is frozen. Only a fencing
 * token protects a resource then.
 *
 * <p>The processes of a command are found in {@code /proc}, so commands run only on Linux. A daemon
 * that clears its environment is not found. If a process of another user survives, this process
 * names it and exits with 1.
 */
@NullMarked
package io.quorate.server.cli.supervision;

import org.jspecify.annotations.NullMarked;
