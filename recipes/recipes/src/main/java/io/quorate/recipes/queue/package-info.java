/**
 * The work queue: items are taken, processed and acknowledged. Each is delivered at least once.
 *
 * <p>Begin with {@link io.quorate.recipes.queue.WorkQueue}. {@code Appender} puts items, {@code
 * ReadyReader} and {@code Dispatcher} take them, and {@code Keeper} brings abandoned and delayed
 * ones back. They share {@code QueueCore}, and run on its serial executor. Code of the application
 * runs elsewhere.
 */
@NullMarked
package io.quorate.recipes.queue;

import org.jspecify.annotations.NullMarked;
