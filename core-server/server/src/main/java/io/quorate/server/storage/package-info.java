/**
 * The interfaces of durable storage. {@code storage.file} implements {@link
 * io.quorate.server.storage.Storage} with the files of a {@link io.quorate.server.storage.Disk},
 * which is a real one or a simulated one.
 */
@NullMarked
package io.quorate.server.storage;

import org.jspecify.annotations.NullMarked;
