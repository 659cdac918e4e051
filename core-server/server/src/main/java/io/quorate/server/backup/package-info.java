/**
 * Backups, the log archive, and new ensembles from a saved state. See docs/operations/backup.md.
 */
@NullMarked
package io.quorate.server.backup;

import org.jspecify.annotations.NullMarked;
