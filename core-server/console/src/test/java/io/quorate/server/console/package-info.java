/** Tests of the console, through its HTTP API. */
@NullMarked
package io.quorate.server.console;

import org.jspecify.annotations.NullMarked;
