/** Futures, waits, retries, timers and listeners. They all run on the client's own threads. */
@NullMarked
package io.quorate.recipes.internal.async;

import org.jspecify.annotations.NullMarked;
