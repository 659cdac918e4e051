package io.quorate.recipes.config;

import com.fasterxml.jackson.annotation.JsonFormat;
import java.util.List;

/**
 * One atomic change of values.
 *
 * @param number rises with each change below the same top-level znode, so a folder can have gaps.
 *     It is 0 if only ephemeral znodes changed
 * @param zxid the id of the transaction. It is a string in JSON, because many parsers round a long
 * @param timeMillis when the leader accepted it, in milliseconds since 1970
 * @param author the identities that the servers verified, such as {@code user:ann}. It begins with
 *     {@code unauthenticated} if there were none
 * @param message the reason for the change, or empty
 * @param commit the commit in a version control system, or empty
 * @param keys the changed values that this client may see, in order
 * @param isOutside whether a client made this change with a plain write
 * @param isForced whether the release was forced past readers and policies
 * @param isRollback whether it restores earlier values
 * @param withoutEvidence the keys, applications and overruled processes that have passed without
 *     evidence. The release is unproven if there are any
 */
public record Release(
    long number,
    @JsonFormat(shape = JsonFormat.Shape.STRING) long zxid,
    long timeMillis,
    String author,
    String message,
    String commit,
    List<String> keys,
    boolean isOutside,
    boolean isForced,
    boolean isRollback,
    List<String> withoutEvidence) {}
