/** Tests of backups that need no server. */
@NullMarked
package io.quorate.server.backup;

import org.jspecify.annotations.NullMarked;
