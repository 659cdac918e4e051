package io.quorate.server.session;

import java.util.List;

/**
 * A session in a snapshot.
 *
 * @param answers the encoded answers from number {@code confirmedUpTo + 1} to {@code lastNumber};
 *     must not be changed
 */
public record SessionImage(SessionInfo info, List<byte[]> answers) {}
