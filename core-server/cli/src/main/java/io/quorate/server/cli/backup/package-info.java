/** The commands backup, restore, recover and check. */
@NullMarked
package io.quorate.server.cli.backup;

import org.jspecify.annotations.NullMarked;
