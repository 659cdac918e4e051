package io.quorate.server.session;

import io.quorate.data.internal.ErrorCode;
import io.quorate.server.base.Generations;
import io.quorate.server.base.Invariant;
import io.quorate.server.base.OrderedPages.Page;
import java.security.MessageDigest;
import org.jspecify.annotations.Nullable;

/**
 * The replicated table of open sessions. Only entries of the log change it, so all servers have the
 * same table at the same zxid. Connections are not part of it.
 *
 * <p>The table makes sure that each write is applied exactly once. A client numbers its writes from
 * 1, and the table keeps their answers until the client confirms them:
 *
 * <pre>
 *   1 .. confirmedUpTo              answered, and the answers are deleted
 *   confirmedUpTo + 1 .. lastNumber answered; a repeated write gets the same answer
 *   lastNumber + 1                  the only number that is applied
 * </pre>
 */
public final class SessionTable extends SessionsView {
  /** Approximate memory of a session without answers, with its lease on the leader. */
  private static final long SESSION_BYTES = 512;

  /** The answers of one session may take this part of the free space for answers. */
  private static final int PART_OF_FREE = 8;

  /** The guaranteed shares of all sessions together are this part of the whole space. */
  private static final int PART_FOR_SHARES = 4;

  /** Minimum share of a session, even if there are very many sessions. */
  private static final long SHARE_BYTES_MIN = 512;

  private final Generations generations;
  private final SessionLimits limits;
  private final EphemeralIndex ephemerals = new EphemeralIndex();

  /** The session whose write is being applied; the sums do not include it meanwhile. */
  private @Nullable Session admitted;

  /** Bytes of all stored answers. */
  private long answerBytes;

  /** Bytes of the names of all clients, with two bytes per character. */
  private long nameBytes;

  public SessionTable(Generations generations, SessionLimits limits) {
    super(new SessionPages(generations), null, 0, 0);
    this.generations = generations;
    this.limits = limits;
  }

  /** The ephemeral znodes of each session. Code that changes the tree must update it. */
  public EphemeralIndex ephemerals() {
    return ephemerals;
  }

  /** Approximate memory of all sessions, with the index of their ephemeral znodes. */
  public long bytes() {
    // Between admit and settle, the sum lacks the answers of that session.
    long changing = admitted == null ? 0 : admitted.answerBytes;
    return answerBytes + nameBytes + changing + SESSION_BYTES * count + ephemerals.bytes();
  }

  public boolean isOpen(long id) {
    return find(id) != null;
  }

  /** A view of the current table, which costs O(1). It is valid as long as an open pin. */
  public SessionsView view() {
    return new SessionsView(pages, root, count, digest);
  }

  /**
   * Opens a session, or refuses. An imported session can have a future zxid as its id. The client
   * that gets this zxid has to try again.
   */
  public void open(long id, long timeoutMillis, byte[] secretHash, String clientName) {
    Refusal.unless(isPossible(timeoutMillis, secretHash, clientName), ErrorCode.BAD_ARGUMENTS);
    Refusal.unless(!isOpen(id), ErrorCode.NOT_SERVING);
    Refusal.unless(count < limits.sessionsMax(), ErrorCode.QUOTA_EXCEEDED);
    add(new Session(generations.current(), id, timeoutMillis, secretHash, clientName));
  }

  private static boolean isPossible(long timeoutMillis, byte[] secretHash, String clientName) {
    return timeoutMillis >= 1
        && timeoutMillis <= SessionLimits.TIMEOUT_MILLIS_MAX
        && secretHash.length == SessionLimits.SECRET_HASH_BYTES
        && clientName.length() <= SessionLimits.CLIENT_NAME_CHARS_MAX;
  }

  /** Whether a session is open and has this secret. */
  public boolean mayAttach(long id, byte[] secretHash) {
    Session session = find(id);
    return session != null && hasSecret(session, secretHash);
  }

  /**
   * Moves a session to the connection that attaches it at {@code zxid}, or refuses.
   *
   * @param lastAttachZxid must be the session's last attach, so that a late one cannot undo a newer
   *     one
   */
  public void attach(long id, byte[] secretHash, long lastAttachZxid, long zxid) {
    Session session = require(id);
    Refusal.unless(hasSecret(session, secretHash), ErrorCode.SESSION_SECRET_MISMATCH);
    requireAttached(id, lastAttachZxid);
    Session mine = beginChange(session);
    mine.attachZxid = zxid;
    endChange(mine);
  }

  /** Refuses unless the session is open and was last attached at {@code attachZxid}. */
  public void requireAttached(long id, long attachZxid) {
    Refusal.unless(require(id).attachZxid == attachZxid, ErrorCode.SESSION_MOVED);
  }

  private Session require(long id) {
    Session session = find(id);
    if (session == null) {
      throw new Refusal(ErrorCode.SESSION_EXPIRED, 0, 0);
    }
    return session;
  }

  /** Removes an open session. Its ephemeral znodes must be deleted before. */
  public void remove(long id) {
    Session session = existing(id);
    Invariant.check(ephemerals.count(id) == 0, "a session ends but owns ephemeral znodes");
    digest -= session.digestPart();
    answerBytes -= session.answerBytes;
    nameBytes -= nameBytes(session);
    retire(session);
    root = pages.remove(rootPage(), session.key, 0, session.key.length);
    count--;
  }

  /**
   * Decides whether a write is applied. Unless the write is refused, the table removes the answers
   * that its client has confirmed.
   *
   * <p>A write is refused as {@link ErrorCode#MALFORMED} if its number is below 1 or its answer was
   * confirmed already. Correct clients do not send such writes. The table skips a number that is
   * missing although the client has its answer: a server refused this write without the log, for
   * example because the disks are full.
   *
   * <p>The space for stored answers is limited for each session and for all sessions together.
   * Clients that do not confirm their answers must not stop the others. So the limit of a session
   * shrinks while the total fills up, down to a guaranteed share. When the total is used up, only
   * writes whose answers fit into that share are applied. So all answers take at most one and a
   * half times the total, or the total and 1 KiB per session, and one answer.
   *
   * @param answerBytesMax maximum size of the answer to the write
   * @return the stored answer if the write was applied before. Otherwise null; then the state
   *     machine must apply it and call {@link #settle}
   */
  public byte @Nullable [] admit(
      long id, long attachZxid, long number, long confirmedUpTo, long answerBytesMax) {
    Session session = require(id);
    long attached = session.attachZxid;
    Refusal.unless(attached == attachZxid, ErrorCode.SESSION_MOVED, attached, attachZxid);
    Refusal.unless(
        number > session.confirmedUpTo && confirmedUpTo < number,
        ErrorCode.MALFORMED,
        session.confirmedUpTo + 1,
        number);
    long next = Math.max(session.lastNumber, confirmedUpTo) + 1;
    Refusal.unless(number <= next, ErrorCode.WRITE_GAP, next, number);
    long confirmed = Math.max(confirmedUpTo, session.confirmedUpTo);
    if (number > session.lastNumber) {
      requireRoom(session, confirmed, answerBytesMax);
    }
    boolean repeated = number <= session.lastNumber;
    Session changed = beginChange(session);
    if (confirmed > changed.confirmedUpTo) {
      changed.confirm(confirmed);
    }
    if (repeated) {
      endChange(changed);
      return changed.answer(number);
    }
    admitted = changed;
    return null;
  }

  /** Stores the answer of the write that was just admitted. */
  public void settle(byte[] answer) {
    Session session = Invariant.present(admitted, "no write was admitted");
    admitted = null;
    session.append(answer);
    endChange(session);
  }

  /**
   * Adds a session from a snapshot, in id order.
   *
   * @throws IllegalArgumentException if it is invalid
   */
  public void restore(SessionImage image) {
    SessionInfo info = image.info();
    byte[] key = SessionPages.key(info.id());
    if (info.id() < 1
        || isOpen(info.id())
        || pages.after(root, key, 0, key.length).hasNext()
        || !isPossible(info.timeoutMillis(), info.secretHash(), info.clientName())
        || info.confirmedUpTo() < 0
        || info.lastNumber() - info.confirmedUpTo() != image.answers().size()) {
      throw new IllegalArgumentException("session " + info.id() + " is invalid or out of order");
    }
    Session session =
        new Session(
            generations.current(),
            info.id(),
            info.timeoutMillis(),
            info.secretHash(),
            info.clientName());
    session.attachZxid = info.attachZxid();
    session.confirm(info.confirmedUpTo());
    image.answers().forEach(session::append);
    add(session);
  }

  /** Refuses if the session may not keep another answer. */
  private void requireRoom(Session session, long confirmed, long answerBytesMax) {
    long bytesFreed = 0;
    for (long number = session.confirmedUpTo + 1;
        number <= Math.min(confirmed, session.lastNumber);
        number++) {
      bytesFreed += session.answer(number).length;
    }
    long own = session.answerBytes - bytesFreed;
    long total = limits.storedAnswerBytesTotalMax();
    long free = total - (answerBytes - bytesFreed);
    long share = Math.max(SHARE_BYTES_MIN, total / ((long) PART_FOR_SHARES * count));
    long ownMax = Math.min(limits.storedAnswerBytesMax(), Math.max(share, free / PART_OF_FREE));
    long answers = Math.max(0, session.lastNumber - confirmed);
    requireBelow(limits.storedAnswersMax(), answers);
    requireBelow(ownMax, own);
    if (free <= 0) {
      Refusal.unless(answerBytesMax <= share, ErrorCode.TOO_MANY_IN_FLIGHT, share, answerBytesMax);
    }
  }

  private static void requireBelow(long limit, long found) {
    Refusal.unless(found < limit, ErrorCode.TOO_MANY_IN_FLIGHT, limit, found);
  }

  private void add(Session session) {
    root = pages.insert(root, session.key, 0, session.key.length, session);
    count++;
    digest += session.digestPart();
    answerBytes += session.answerBytes;
    nameBytes += nameBytes(session);
  }

  private static long nameBytes(Session session) {
    return 2L * session.clientName.length();
  }

  /** Removes a session from the sums. Returns it, or a copy if a view can see it. */
  private Session beginChange(Session session) {
    digest -= session.digestPart();
    answerBytes -= session.answerBytes;
    if (!generations.isShared(session.stamp)) {
      return session;
    }
    retire(session);
    Session copy = new Session(generations.current(), session);
    root = pages.replace(rootPage(), copy.key, 0, copy.key.length, copy);
    return copy;
  }

  /** Open views may keep a session with all its answers. */
  private void retire(Session session) {
    generations.views().retire(session.stamp, SESSION_BYTES + session.answerBytes);
  }

  /** Adds a session to the sums again. */
  private void endChange(Session session) {
    digest += session.digestPart();
    answerBytes += session.answerBytes;
  }

  private Session existing(long id) {
    return Invariant.present(find(id), "the session to change is not open");
  }

  private Page<Session> rootPage() {
    return Invariant.present(root, "the table is empty");
  }

  /** Compares in constant time, so that the time does not tell how many bytes are right. */
  private static boolean hasSecret(Session session, byte[] secretHash) {
    return MessageDigest.isEqual(session.secretHash, secretHash);
  }
}
