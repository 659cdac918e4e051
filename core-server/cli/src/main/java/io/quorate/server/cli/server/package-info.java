/** The commands server, import and hand-back. */
@NullMarked
package io.quorate.server.cli.server;

import org.jspecify.annotations.NullMarked;
