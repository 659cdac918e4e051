/**
 * Counters and values that several processes update atomically, and unique ids. See {@link
 * io.quorate.recipes.atomic.DistributedLong}, {@link io.quorate.recipes.atomic.DistributedValue}
 * and {@link io.quorate.recipes.atomic.IdAllocator}.
 *
 * <p>An update is one transaction. It checks the version, writes the data, and stores a receipt in
 * the child {@code .receipt-SESSION}. If the session ends before the answer, the receipt tells the
 * next session whether to write again. It expires after ten minutes plus the request timeout.
 *
 * <p>An update costs one write. The first one of an object, and each conflict with another client,
 * cost a read from the client's server as well. An update that writes nothing needs a linearizable
 * read. A block of ids needs no receipt, because it may become a gap.
 */
@NullMarked
package io.quorate.recipes.atomic;

import org.jspecify.annotations.NullMarked;
