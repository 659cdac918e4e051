/** The command server. */
@NullMarked
package io.quorate.server.cli.server;

import org.jspecify.annotations.NullMarked;
