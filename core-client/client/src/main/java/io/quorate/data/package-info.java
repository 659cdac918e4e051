/**
 * The values that clients and servers share: operations, results, error codes, paths, stats and
 * zxids.
 *
 * <p>All values are immutable, except for byte arrays. The records do not copy them, so do not
 * change an array after you have passed it in.
 *
 * <p>Starting points: {@link io.quorate.data.WriteOp}, {@link io.quorate.data.ReadOp}, {@link
 * io.quorate.data.OpResult}, {@link io.quorate.data.ErrorCode}.
 */
@NullMarked
package io.quorate.data;

import org.jspecify.annotations.NullMarked;
