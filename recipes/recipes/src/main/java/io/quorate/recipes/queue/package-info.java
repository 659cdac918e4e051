/**
 * Work queues, which distribute items among processes. Begin with {@link
 * io.quorate.recipes.queue.WorkQueue}.
 */
@NullMarked
package io.quorate.recipes.queue;

import org.jspecify.annotations.NullMarked;
