/** Commands that show and change the members: status, top and member. */
@NullMarked
package io.quorate.server.cli.members;

import org.jspecify.annotations.NullMarked;
