/** The interactive shell, with its completion and history. */
@NullMarked
package io.quorate.server.cli.shell;

import org.jspecify.annotations.NullMarked;
