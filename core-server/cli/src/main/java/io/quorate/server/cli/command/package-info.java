/** The root command, and the options and arguments that all commands share. */
@NullMarked
package io.quorate.server.cli.command;

import org.jspecify.annotations.NullMarked;
