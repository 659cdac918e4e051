/** Commands for locks, elections, configuration, services and queues. */
@NullMarked
package io.quorate.server.cli.recipe;

import org.jspecify.annotations.NullMarked;
