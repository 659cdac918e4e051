/** The commands export and import. */
@NullMarked
package io.quorate.server.cli.transfer;

import org.jspecify.annotations.NullMarked;
