/**
 * Parses the command line and prints the help. The packages below contain the commands.
 *
 * <p>To add a command, write a class with a constructor that takes the {@code QuorateCommand}, and
 * add it to {@code Commands.all}. In its annotation {@code Command}, {@code header} is the summary
 * and each line of {@code footer} is an example. Its {@code Traits} name its group in the help, and
 * say whether it connects to servers. {@code HelpTest} fails if a command has no example, or if an
 * example does not parse.
 */
@NullMarked
package io.quorate.server.cli;

import org.jspecify.annotations.NullMarked;
