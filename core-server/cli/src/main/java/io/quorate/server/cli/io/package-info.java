/** The streams, signals and exit codes of the process, and the layout of its output. */
@NullMarked
package io.quorate.server.cli.io;

import org.jspecify.annotations.NullMarked;
