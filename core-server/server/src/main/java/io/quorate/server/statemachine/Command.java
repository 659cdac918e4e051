package io.quorate.server.statemachine;

import io.quorate.data.Identity;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.WireNumbers;
import io.quorate.data.internal.WriteOp;
import io.quorate.server.base.InvariantViolation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A request to change the replicated state. The leader gives it a zxid and a time in the log, and
 * each server computes the result when it applies the command.
 *
 * <p>Commands that open or attach a session have an {@code origin} and a {@code tag}. The origin is
 * the server that received the request. It uses the tag to find the waiting connection. Tags begin
 * at a random number, so a restarted server does not confuse old requests with new ones.
 */
public sealed interface Command {

  /** The number of each command in the log. Numbers are never reused. */
  enum Kind {
    OPEN_SESSION(1, OpenSession.class),
    ATTACH_SESSION(2, AttachSession.class),
    CLOSE_SESSION(3, CloseSession.class),
    EXPIRE_SESSION(4, ExpireSession.class),
    WRITE(5, Write.class),
    REFUSED_WRITE(6, RefusedWrite.class),
    SWEEP(7, Sweep.class),
    RAISE_VERSION(8, RaiseVersion.class),
    CLOSE_ROOT(9, CloseRoot.class);

    private static final List<Kind> ALL = List.of(values());

    private final int wireNumber;
    private final Class<? extends Command> type;

    Kind(int wireNumber, Class<? extends Command> type) {
      this.wireNumber = wireNumber;
      this.type = type;
    }

    public int wireNumber() {
      return wireNumber;
    }

    /** Returns the kind with a number; fails if there is none. */
    public static Kind ofWireNumber(int number) {
      return WireNumbers.find(values(), Kind::wireNumber, number, "unknown command kind");
    }
  }

  default Kind kind() {
    for (Kind kind : Kind.ALL) {
      if (kind.type.isInstance(this)) {
        return kind;
      }
    }
    throw new InvariantViolation("a command without a kind: " + this);
  }

  /**
   * Opens a session. Its id, and its first attach, is the zxid of this entry.
   *
   * @param secretHash SHA-256 of the session's secret
   * @param timeoutMillis as granted
   */
  record OpenSession(int origin, long tag, byte[] secretHash, long timeoutMillis, String clientName)
      implements Command {}

  /**
   * Moves a session to a connection of {@code origin}. From this zxid on, commands that name an
   * older attach are refused.
   *
   * @param attachZxid the last attach that the origin knows. If there is a newer one, the command
   *     fails with {@code SESSION_MOVED}, because its client may have left
   * @param promised opens the session first; null if it must exist
   */
  record AttachSession(
      int origin,
      long tag,
      long sessionId,
      long attachZxid,
      byte[] secretHash,
      @Nullable Promised promised)
      implements Command {

    /** A session whose id and secret a server has told its client before the login. */
    public record Promised(long timeoutMillis, String clientName) {}
  }

  /** Ends a session at the request of its client, and deletes its ephemeral znodes. */
  record CloseSession(long sessionId, long attachZxid) implements Command, EndOfSession {}

  /**
   * Ends a session that was silent for its timeout. Has no effect if the session was attached again
   * after {@code attachZxid}.
   */
  record ExpireSession(long sessionId, long attachZxid) implements Command, EndOfSession {}

  /**
   * A write of a client. {@code ClientMessage.Write} explains the numbers.
   *
   * @param identities of the client's connection, added by the server that received the write
   * @param keepsAnswer whether the servers store the answer, because the client may send the write
   *     again. ZooKeeper's clients never do
   * @param enforcesQuotas whether hard quotas refuse the write. Otherwise they only warn, which is
   *     ZooKeeper's default
   * @param memoryCeiling the size in bytes up to which a write that {@linkplain
   *     WriteCost#mayAmplify amplifies} may grow the state. It is in the log because each server
   *     has its own budget, but all must decide alike
   */
  record Write(
      long sessionId,
      long attachZxid,
      long number,
      long confirmedUpTo,
      List<Identity> identities,
      WriteOp op,
      boolean keepsAnswer,
      boolean enforcesQuotas,
      long memoryCeiling)
      implements Command {
    /** The {@link #memoryCeiling} of a write that has none. */
    public static final long NO_CEILING = Long.MAX_VALUE;

    public Write {
      identities = List.copyOf(identities);
    }
  }

  /**
   * A write that a server refused before it was in the log. It uses up the number of the write and
   * stores the answer.
   *
   * @param opIndex index of the refused operation in a transaction, otherwise 0
   * @param expected the exceeded limit, otherwise 0
   * @param found the value that exceeded it, otherwise 0
   */
  record RefusedWrite(
      long sessionId,
      long attachZxid,
      long number,
      long confirmedUpTo,
      ErrorCode code,
      int opIndex,
      long expected,
      long found)
      implements Command {}

  /**
   * Deletes expired znodes and empty containers that the leader has found. A znode is deleted only
   * if it is unchanged and still due at the time of the entry.
   */
  record Sweep(List<Target> targets) implements Command {
    public Sweep {
      targets = List.copyOf(targets);
    }

    /** A znode as the leader saw it. */
    public record Target(String path, long czxid, long mzxid, int cversion, long dueMillis) {}
  }

  /**
   * Raises the version of the state machine from this entry on. The leader proposes it for a new
   * ensemble, and when an operator finalizes an upgrade. Has no effect if the version is not higher
   * than the current one.
   */
  record RaiseVersion(int version) implements Command {}

  /**
   * Reserves the root of a new ensemble for admins. Has no effect if its access control list was
   * ever changed.
   */
  record CloseRoot() implements Command {}

  /** A command that ends a session, unless the session has attached again since. */
  interface EndOfSession {
    long sessionId();

    long attachZxid();
  }
}
