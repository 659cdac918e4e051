/**
 * Commands for locks, elections, jobs, queues, configuration and services.
 *
 * <h2>Folders</h2>
 *
 * <p>{@code config apply} stores each file byte for byte. It follows symbolic links only within the
 * Git working tree, or within the folder if there is none. It refuses links to hidden or ignored
 * files, so that a pull request cannot print the credentials of a CI job.
 *
 * <p>An attachment of the root, in the topic {@code applied}, lists the zxid of each applied value.
 * It changes in the transaction of the release, so one of two racing commands fails and stores
 * nothing. A value with another zxid counts as changed, unless only rollbacks have changed it and
 * the file has their result for each of their keys. The first apply to a root fails if it can read
 * such a list above or below that root.
 *
 * <h2>A file during a stage</h2>
 *
 * <p>Many programs read their file only after the reload command has returned. So {@code config
 * watch} keeps the candidate in the file for the whole stage. It first saves the old content as
 * {@code .NAME.quorate-stored}, and starts a {@code FileGuard}, which needs the program {@code
 * timeout}. The old content returns in these cases:
 *
 * <ul>
 *   <li>The watcher restores it at once if the stage fails, the watcher is stopped, or the guard is
 *       killed. If the servers do not answer, it does so when its safe time ends.
 *   <li>The guard restores it at once if the watcher is killed. If the watcher is frozen, it does
 *       so up to 2 s after the session timeout.
 *   <li>If the watcher and the guard are killed or the power fails, the next watcher restores it
 *       before it connects. A program that can start earlier must move the saved content over the
 *       file in its start script.
 * </ul>
 */
@NullMarked
package io.quorate.server.cli.recipe;

import org.jspecify.annotations.NullMarked;
