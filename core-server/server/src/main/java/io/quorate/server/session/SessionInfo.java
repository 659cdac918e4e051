package io.quorate.server.session;

/**
 * An open session as of one zxid.
 *
 * @param id zxid of the entry that opened it, or the id that it had in ZooKeeper
 * @param timeoutMillis as granted
 * @param secretHash SHA-256 of its secret; must not be changed
 * @param clientName a name for operators
 * @param attachZxid zxid of the newest attach, or of the opening. Commands that name another one
 *     are refused
 * @param lastNumber number of the newest answered write; 0 before the first
 * @param confirmedUpTo the client has confirmed the answers up to this number
 */
public record SessionInfo(
    long id,
    long timeoutMillis,
    byte[] secretHash,
    String clientName,
    long attachZxid,
    long lastNumber,
    long confirmedUpTo) {}
