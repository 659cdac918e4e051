/**
 * The values that the client and the servers exchange. They are not for applications, and can
 * change in any release.
 *
 * <p>All values are immutable, except for byte arrays. The records do not copy them, so do not
 * change an array after you have passed it in.
 *
 * <p>Start with {@link io.quorate.data.internal.WriteOp}, {@link io.quorate.data.internal.ReadOp}
 * and {@link io.quorate.data.internal.OpResult}.
 */
@NullMarked
package io.quorate.data.internal;

import org.jspecify.annotations.NullMarked;
