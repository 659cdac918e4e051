/** Runs the program of a user, and ends it with all its child processes. */
@NullMarked
package io.quorate.server.cli.supervision;

import org.jspecify.annotations.NullMarked;
