/**
 * The files from which a process starts when no server answers. Not part of the API.
 *
 * <p>There is one file for each configuration and service, and one for the list of services. A
 * background thread replaces a file atomically, at most once a second. A file never expires.
 *
 * <ul>
 *   <li>A file is ignored if it is damaged, has another namespace, or names none of the client's
 *       servers.
 *   <li>If a server refuses the read or has an invalid value, the file is neither used nor
 *       replaced.
 *   <li>If processes share the directory, the last write wins. Applications with different checks
 *       need their own directories.
 * </ul>
 */
@NullMarked
package io.quorate.recipes.internal.disk;

import org.jspecify.annotations.NullMarked;
