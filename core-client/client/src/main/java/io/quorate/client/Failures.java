package io.quorate.client;

import io.quorate.client.session.SessionOutput;
import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.WriteOp;
import io.quorate.data.internal.Zxid;
import java.time.Duration;
import java.util.List;

/** Creates the exceptions that callers get. */
final class Failures {
  /** The name of a multi in messages. */
  static final String MULTI = "multi";

  private static final String PARENTS_NOT_CREATED =
      ". The ensemble does not create it if the namespace is missing, or if more than %d parents are missing."
          .formatted(WriteOp.Create.PARENTS_MAX);

  private Failures() {}

  /**
   * Creates the exception for a failed write.
   *
   * @param what the name of the write in messages
   * @param ops the operations of a multi, or the only operation
   */
  static QuorateException of(String what, List<Op> ops, OpResult.Failure failure) {
    int index = failure.opIndex() >= 0 && failure.opIndex() < ops.size() ? failure.opIndex() : 0;
    Op op = ops.get(index);
    String path = op.write().path();
    String where = what.equals(MULTI) ? what + ", operation " + index + " (" + op + ")" : what;
    ErrorCode code = failure.code();
    if (op.isGuard() && (code == ErrorCode.NO_NODE || code == ErrorCode.CZXID_MISMATCH)) {
      long token = ((WriteOp.CheckCzxid) op.write()).expectedCzxid();
      return new GrantLostException(
          "%s: the grant with token %s is no longer held, found %s"
              .formatted(
                  where, token, failure.found() == 0 ? "no znode" : "token " + failure.found()),
          path,
          index,
          token,
          failure.found());
    }
    if (code == ErrorCode.NO_NODE && op.write().kind().permission() == Acl.CREATE) {
      String why = op.write().parents() == 0 ? "" : PARENTS_NOT_CREATED;
      return new NoNodeException(where + ": the parent does not exist" + why, path, index);
    }
    if (code == ErrorCode.QUOTA_EXCEEDED && op.write() instanceof WriteOp.CheckSize) {
      return new QuotaExceededException(
          where
              + ": the subtree has too many znodes or bytes: expected at most "
              + failure.expected()
              + ", found "
              + failure.found(),
          path,
          index,
          failure.expected(),
          failure.found());
    }
    if (code == ErrorCode.NO_NODE && op.write() instanceof WriteOp.Move) {
      return new NoNodeException(
          where + ": the old parent, the new one or that of the marker does not exist",
          path,
          index);
    }
    if (code == ErrorCode.NODE_EXISTS && op.write() instanceof WriteOp.Move) {
      return new NodeExistsException(where + ": the new name already exists", path, index);
    }
    if (code == ErrorCode.BAD_ARGUMENTS && op.write() instanceof WriteOp.Move) {
      return new BadArgumentsException(
          where + ": a new name is empty or invalid, or a path is below /zookeeper", path, index);
    }
    if (code == ErrorCode.INVALID_ACL) {
      String why = invalidEntry(op.write().acl(), failure.found());
      return new InvalidAclException(where + ": " + why, path, index);
    }
    long level = failure.parentLevel();
    if (level > 0 && level <= op.write().parents()) {
      where += ": cannot create " + above(path, level);
    }
    return of(where, path, failure, index);
  }

  /** Returns an ancestor. The path of a sequential znode may end in a slash. */
  private static String above(String path, long levels) {
    int end = path.length();
    for (int i = 0; i < levels; i++) {
      end = path.lastIndexOf('/', end - 1);
    }
    return path.substring(0, end);
  }

  /**
   * Creates the exception for a request that is not a write.
   *
   * @param path the path, or the scheme of a credential
   */
  static QuorateException of(String what, String path, OpResult.Failure failure) {
    return of(what, path, failure, 0);
  }

  private static QuorateException of(
      String what, String path, OpResult.Failure failure, int index) {
    String text = what + ": ";
    long expected = failure.expected();
    long found = failure.found();
    return switch (failure.code()) {
      case NO_NODE -> new NoNodeException(text + "no such znode", path, index);
      case BAD_VERSION ->
          new BadVersionException(
              text + "expected version " + expected + ", found " + found,
              path,
              index,
              (int) expected,
              (int) found);
      case CZXID_MISMATCH ->
          new CzxidMismatchException(
              "%sexpected the znode created at %s, found one created at %s"
                  .formatted(text, Zxid.format(expected), Zxid.format(found)),
              path,
              index,
              expected,
              found);
      case NODE_EXISTS -> new NodeExistsException(text + "the znode already exists", path, index);
      case NOT_EMPTY -> new NotEmptyException(text + "the znode has children", path, index);
      case NO_CHILDREN_FOR_EPHEMERALS ->
          new NoChildrenForEphemeralsException(
              text + "the parent is ephemeral and cannot have children", path, index);
      case BAD_ARGUMENTS ->
          new BadArgumentsException(
              text + "the path, the mode or another argument is invalid, or the znode is protected",
              path,
              index);
      case QUOTA_EXCEEDED ->
          new QuotaExceededException(
              text
                  + "a limit would be exceeded, such as a quota or the ephemerals of a session"
                  + limit(failure),
              path,
              index,
              expected,
              found);
      case NO_AUTH -> new NoAuthException(text + "not permitted for this client", path, index);
      case PROTECTED ->
          new ProtectedException(
              text + "its subtree is protected against this kind of transaction", path, index);
      case INVALID_ACL ->
          new InvalidAclException(text + "the access control list is invalid", path, index);
      case AUTH_FAILED ->
          new AuthFailedException(text + "the server does not accept the credential", path);
      case REQUEST_TOO_LARGE ->
          new RequestTooLargeException(
              text + "the request is larger than the server accepts" + limit(failure));
      case OVERLOADED ->
          new OverloadedException(text + "the server has reached a limit" + limit(failure));
      case SHARE_EXCEEDED ->
          new OverloadedException(
              "%sthe server's memory is nearly full, and this client may use %d bytes but uses %d."
                      .formatted(text, expected, found)
                  + " Remove watches or znodes.");
      case INSUFFICIENT_SPACE ->
          new InsufficientSpaceException(
              "%sa majority of the servers has too little disk space left: expected at least %d bytes, found %d"
                  .formatted(text, expected, found));
      case OUTCOME_UNKNOWN ->
          new OutcomeUnknownException(
              text + "the write may or may not take effect, because the servers' disks are full");
      case NOT_SERVING, SERVER_BEHIND, CLOSING, WRITE_GAP, TOO_MANY_IN_FLIGHT ->
          new UnavailableException(text + "the server answered " + failure.code());
      case OTHER_ENSEMBLE ->
          new OtherEnsembleException(text + "the server answered " + failure.code());
      case SESSION_EXPIRED, SESSION_MOVED, SESSION_SECRET_MISMATCH ->
          new SessionLostException(text + "the session was lost: " + failure.code());
      case RESULT_TOO_LARGE ->
          new ResultTooLargeException(
              text + "the result is too large for one response", path, index);
      case NEW_CONFIG_NO_QUORUM ->
          new ServerRefusedException(
              "%sthe change would leave too few voters that are up: expected at least %d, found %d"
                  .formatted(text, expected, found));
      case UNIMPLEMENTED ->
          new ServerRefusedException(
              expected == 0
                  ? text + "the server answered " + failure.code()
                  : "%sthe operation needs version %d of the state machine, but the ensemble uses version %d. %s"
                      .formatted(text, expected, found, ErrorCode.UPGRADE_ADVICE));
      case MALFORMED, MULTI_ABORTED ->
          new ServerRefusedException(text + "the server answered " + failure.code());
    };
  }

  /**
   * Describes why an access control list is invalid.
   *
   * @param position the position of the invalid entry, from 1; 0 if the whole list is invalid
   */
  private static String invalidEntry(List<Acl> acl, long position) {
    if (position < 1 || position > acl.size()) {
      return "the access control list is empty or too long";
    }
    Identity identity = acl.get((int) position - 1).identity();
    return "entry %d of the access control list, %s, %s"
        .formatted(
            position,
            identity,
            identity.scheme().equals(Identity.AUTH)
                ? "needs an accepted credential, and this client has none"
                : "has an invalid identity or no permission");
  }

  private static String limit(OpResult.Failure failure) {
    return failure.expected() == 0
        ? ""
        : ": expected at most " + failure.expected() + ", found " + failure.found();
  }

  /** Creates the exception for a request without a response. */
  static QuorateException of(
      String what, SessionOutput.Unanswered unanswered, Duration requestTimeout) {
    String detail = unanswered.detail();
    String text = what + ": ";
    return switch (unanswered.reason()) {
      case SESSION_LOST -> new SessionLostException(text + "the session was lost: " + detail);
      case OUTCOME_UNKNOWN ->
          new OutcomeUnknownException(
              text + "no response, so the write may or may not have taken effect: " + detail);
      case UNAVAILABLE -> unavailable(text, unanswered, requestTimeout);
      case OVERLOADED -> new OverloadedException(text + "not sent: " + detail);
      case CLOSED -> new ClientClosedException(text + detail);
    };
  }

  /** If a server has refused the session, its answer is the best explanation. */
  private static QuorateException unavailable(
      String text, SessionOutput.Unanswered unanswered, Duration requestTimeout) {
    long millis = requestTimeout.toMillis();
    SessionOutput.Refusal refusal = unanswered.refusal();
    if (refusal == null) {
      return new UnavailableException(
          text + "no answer within " + millis + " ms: " + unanswered.detail());
    }
    if (refusal.code() == ErrorCode.OTHER_ENSEMBLE) {
      return new OtherEnsembleException(text + refusal.server() + ": " + refusal.reason());
    }
    String said =
        "%sno session within %d ms: %s answers %s: %s"
            .formatted(text, millis, refusal.server(), refusal.code(), refusal.reason());
    return switch (refusal.code()) {
      case AUTH_FAILED -> new AuthFailedException(said, "");
      case INSUFFICIENT_SPACE -> new InsufficientSpaceException(said);
      case OVERLOADED, QUOTA_EXCEEDED -> new OverloadedException(said);
      case MALFORMED, UNIMPLEMENTED, REQUEST_TOO_LARGE -> new ServerRefusedException(said);
      default -> new UnavailableException(said + "; all servers: " + unanswered.detail());
    };
  }
}
