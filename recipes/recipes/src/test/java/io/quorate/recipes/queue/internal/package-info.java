/** Tests the pure parts of the work queue. */
package io.quorate.recipes.queue.internal;
