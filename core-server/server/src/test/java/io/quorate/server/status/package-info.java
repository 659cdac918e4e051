/** Tests of the rules for the health of servers. */
@NullMarked
package io.quorate.server.status;

import org.jspecify.annotations.NullMarked;
