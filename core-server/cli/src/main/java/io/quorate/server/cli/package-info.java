/** Parses the command line and prints the help. The packages below contain the commands. */
@NullMarked
package io.quorate.server.cli;

import org.jspecify.annotations.NullMarked;
