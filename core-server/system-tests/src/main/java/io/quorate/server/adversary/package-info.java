/** Generates hostile requests, and checks that their memory and work are bounded. */
@NullMarked
package io.quorate.server.adversary;

import org.jspecify.annotations.NullMarked;
