/**
 * Starts servers as child processes: for {@code quorate ensemble} and {@code quorate demo}, the
 * tour, the system tests and the benchmark.
 */
@NullMarked
package io.quorate.server.cli.launcher;

import org.jspecify.annotations.NullMarked;
