package io.quorate.server.http;

import io.quorate.client.AuthFailedException;
import io.quorate.client.BadArgumentsException;
import io.quorate.client.BadVersionException;
import io.quorate.client.ClientClosedException;
import io.quorate.client.CzxidMismatchException;
import io.quorate.client.GrantLostException;
import io.quorate.client.InsufficientSpaceException;
import io.quorate.client.NoAuthException;
import io.quorate.client.NoChildrenForEphemeralsException;
import io.quorate.client.NoNodeException;
import io.quorate.client.NodeExistsException;
import io.quorate.client.NotEmptyException;
import io.quorate.client.OtherEnsembleException;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.OverloadedException;
import io.quorate.client.ProtectedException;
import io.quorate.client.QuotaExceededException;
import io.quorate.client.RequestTooLargeException;
import io.quorate.client.ResultTooLargeException;
import io.quorate.client.ServerRefusedException;
import io.quorate.client.SessionLostException;
import io.quorate.client.UnavailableException;
import io.quorate.recipes.InvalidValueException;
import io.quorate.recipes.UnreadableRecordException;
import io.quorate.recipes.config.DocumentSyntaxException;
import io.quorate.recipes.config.ReleaseConflictException;
import io.quorate.recipes.config.ReleaseNotFoundException;
import io.quorate.recipes.discovery.NoInstanceException;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.lock.internal.GrantedRequest;
import io.quorate.recipes.queue.QueueFullException;
import io.quorate.server.web.HttpProblem;
import io.quorate.server.web.HttpProblem.Code;
import java.util.Map;

/**
 * Translates the exceptions of the client that a request can expect. All others are faults of the
 * server.
 */
final class ClientFailures {
  private static final Map<Class<?>, Code> CODES =
      Map.ofEntries(
          // The state machine has refused the path, for example because it is too deep.
          Map.entry(BadArgumentsException.class, Code.INVALID_REQUEST),
          Map.entry(DocumentSyntaxException.class, Code.INVALID_REQUEST),
          Map.entry(ReleaseConflictException.class, Code.REVISION_MISMATCH),
          Map.entry(ReleaseNotFoundException.class, Code.NOT_FOUND),
          Map.entry(NoChildrenForEphemeralsException.class, Code.CONFLICT),
          Map.entry(ProtectedException.class, Code.CONFLICT),
          Map.entry(InvalidValueException.class, Code.CONFLICT),
          Map.entry(UnreadableRecordException.class, Code.CONFLICT),
          Map.entry(GrantedRequest.RefusedException.class, Code.CONFLICT),
          // The operation needs a newer state machine, so the upgrade must be finalized.
          Map.entry(ServerRefusedException.class, Code.CONFLICT),
          Map.entry(QueueFullException.class, Code.QUEUE_FULL),
          Map.entry(AuthFailedException.class, Code.LOGIN_REQUIRED),
          Map.entry(NoAuthException.class, Code.FORBIDDEN),
          Map.entry(NoNodeException.class, Code.NOT_FOUND),
          Map.entry(NoInstanceException.class, Code.NOT_FOUND),
          Map.entry(GrantLostException.class, Code.GRANT_LOST),
          Map.entry(BadVersionException.class, Code.REVISION_MISMATCH),
          Map.entry(CzxidMismatchException.class, Code.REVISION_MISMATCH),
          Map.entry(NodeExistsException.class, Code.ALREADY_EXISTS),
          Map.entry(NotEmptyException.class, Code.NOT_EMPTY),
          Map.entry(RequestTooLargeException.class, Code.TOO_LARGE),
          Map.entry(ResultTooLargeException.class, Code.TOO_LARGE),
          Map.entry(QuotaExceededException.class, Code.LIMIT_REACHED),
          Map.entry(OverloadedException.class, Code.LIMIT_REACHED),
          Map.entry(UnavailableException.class, Code.UNAVAILABLE),
          Map.entry(OtherEnsembleException.class, Code.UNAVAILABLE),
          Map.entry(SessionLostException.class, Code.UNAVAILABLE),
          Map.entry(ClientClosedException.class, Code.UNAVAILABLE),
          Map.entry(OutcomeUnknownException.class, Code.OUTCOME_UNKNOWN),
          Map.entry(InsufficientSpaceException.class, Code.INSUFFICIENT_SPACE));

  private ClientFailures() {}

  static HttpProblem toProblem(Throwable wrapped) {
    Throwable failure = Futures.unwrap(wrapped);
    Code code = isTooLarge(failure) ? Code.TOO_LARGE : CODES.get(failure.getClass());
    return code == null
        ? HttpProblem.of(failure)
        : code.because(String.valueOf(failure.getMessage()));
  }

  /** Returns whether the client has refused to send a transaction because of its size. */
  private static boolean isTooLarge(Throwable failure) {
    return Futures.unwrap(failure).getCause() instanceof RequestTooLargeException;
  }
}
