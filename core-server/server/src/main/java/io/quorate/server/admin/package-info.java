/**
 * The admin port, which serves liveness, readiness, metrics, status, backups and the console over
 * HTTP.
 *
 * <p>It has its own thread and reads the last published status, so that it can report a node that
 * hangs.
 *
 * <p>Starting points: {@link io.quorate.server.admin.AdminServer}, {@link
 * io.quorate.server.admin.AdminPages}.
 */
@NullMarked
package io.quorate.server.admin;

import org.jspecify.annotations.NullMarked;
