package io.quorate.recipes.group;

import io.quorate.recipes.CodecException;
import org.jspecify.annotations.Nullable;

/**
 * One member of a group.
 *
 * @param <T> the type of the values
 * @param id unique within the group
 * @param value null if it cannot be decoded
 * @param problem why the value cannot be decoded; else null
 * @param joinedZxid changes when the member joins again
 * @param changedZxid changes with the value
 * @param sessionId the session whose end removes the member
 */
public record Member<T>(
    String id,
    @Nullable T value,
    @Nullable CodecException problem,
    long joinedZxid,
    long changedZxid,
    long sessionId) {}
