package io.quorate.client;

/**
 * The end of a session, as reported to {@link QuorateClient#onSessionLost}.
 *
 * @param sessionId the id of the session that ended
 * @param reason why it ended, as a text
 */
public record SessionLoss(long sessionId, String reason) {}
