/**
 * Backups, and new ensembles from a saved state. See docs/operations/backup.md.
 *
 * <p>A backup is exactly the state after one zxid. The server waits until a majority has confirmed
 * the digest of that state, and computes the digest again from the data that it sends. ADR 0021
 * explains the design, and ADR 0028 the zxids of a new ensemble.
 */
@NullMarked
package io.quorate.server.backup;

import org.jspecify.annotations.NullMarked;
