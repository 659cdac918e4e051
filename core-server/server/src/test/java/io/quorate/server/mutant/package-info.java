/** Deliberate mistakes that a test or the simulator must find, see docs/testing.md. */
@NullMarked
package io.quorate.server.mutant;

import org.jspecify.annotations.NullMarked;
