/** Commands that read and write znodes, such as get, set and ls. */
@NullMarked
package io.quorate.server.cli.znode;

import org.jspecify.annotations.NullMarked;
