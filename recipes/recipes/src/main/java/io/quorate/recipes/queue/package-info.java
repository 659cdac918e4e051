/**
 * A work queue that distributes jobs among processes, and delivers each one at least once. Start
 * with {@link io.quorate.recipes.queue.WorkQueue}.
 *
 * <p>In the implementation, {@code Appender} puts items, {@code ReadyReader} and {@code Dispatcher}
 * take them, and {@code Keeper} brings abandoned and delayed ones back. They share {@code
 * QueueCore}, and run on its serial executor. Code of the application runs elsewhere.
 */
@NullMarked
package io.quorate.recipes.queue;

import org.jspecify.annotations.NullMarked;
