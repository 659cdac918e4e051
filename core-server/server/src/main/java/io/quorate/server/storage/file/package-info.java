/**
 * Storage in files. {@code docs/storage-format.md} shows the files and explains why a crash at any
 * moment loses nothing.
 *
 * <p>Start with {@link io.quorate.server.storage.file.FileStorage}, then read {@link
 * io.quorate.server.storage.file.Recovery} and {@link
 * io.quorate.server.storage.file.DamageVerdict}, which decide what happens after a crash and with
 * damaged files.
 */
@NullMarked
package io.quorate.server.storage.file;

import org.jspecify.annotations.NullMarked;
