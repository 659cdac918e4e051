/**
 * Creates the threads and timers of a server, so that no task can fail without a log line.
 *
 * <p>{@link io.quorate.server.threads.Worker} runs background work. {@link
 * io.quorate.server.threads.Threads} sets timers on event loops. {@code docs/threads.md} lists all
 * threads.
 */
@NullMarked
package io.quorate.server.threads;

import org.jspecify.annotations.NullMarked;
