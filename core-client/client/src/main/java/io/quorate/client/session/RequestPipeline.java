package io.quorate.client.session;

import io.quorate.client.session.SessionOutput.Outcome;
import io.quorate.client.session.SessionOutput.Reason;
import io.quorate.client.session.SessionOutput.WatchNotice;
import io.quorate.data.internal.Credential;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.WatchKind;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Sends the requests of a client, and gives each caller exactly one outcome.
 *
 * <p>Requests are sent in the order of their submission, without waiting for earlier responses.
 * When the session moves to another connection, everything in flight is sent again in that order. A
 * server recognizes a repeated write by its number and returns the first response.
 *
 * <p>Requests end with their session, with two exceptions that belong to the client: credentials
 * and persistent watches. This class presents them to each new connection or session.
 *
 * <p>It does not judge whether a response is plausible or what an error means for the session.
 * {@link SessionMachine} does.
 */
final class RequestPipeline {
  private static final long MILLI = 1_000_000L;
  private static final String WATCH_CLOSED = "the watch is closed";

  private final OutgoingRequests queue;
  private final ServerRotation servers;
  private final SessionWatches watches;
  private final Consumer<SessionOutput> out;
  private final VersionGate versions = new VersionGate();

  /** The accepted credentials without duplicates, in the order in which they are presented. */
  private final List<Credential> credentials;

  /** The peeks in flight, by their xids. They are outside the order of the other requests. */
  private final TreeMap<Long, Pending> peeks = new TreeMap<>();

  /** False once the present connection is known to have all watches. */
  private boolean mayLackWatches;

  /**
   * @param servers knows why there is no response from a server
   * @param credentials the credentials from the configuration
   * @param out receives messages, outcomes and notices for listeners
   */
  RequestPipeline(
      OutgoingRequests queue,
      ServerRotation servers,
      SessionWatches watches,
      List<Credential> credentials,
      Consumer<SessionOutput> out) {
    this.queue = queue;
    this.servers = servers;
    this.watches = watches;
    this.credentials = new ArrayList<>(new LinkedHashSet<>(credentials));
    this.out = out;
  }

  // ---- callers ----------------------------------------------------------------------------------

  void submit(SessionInput.Submit submit, long now) {
    SessionRequest request = submit.request();
    if (request instanceof SessionRequest.RemoveWatch remove) {
      removeWatch(remove);
      complete(submit.handle(), new SessionOutput.Answered(new OpResult.Done(), 0));
      return;
    }
    String overload = queue.overload();
    if (overload != null) {
      complete(
          submit.handle(),
          new SessionOutput.Unanswered(Reason.OVERLOADED, overload + "; " + describe(now)));
      return;
    }
    if (request instanceof SessionRequest.AddWatch add) {
      watches.table.addPersistent(add.watchId(), add.path(), add.kind(), add.listener());
    } else if (request instanceof SessionRequest.Read read) {
      Object listener = read.listener();
      if (listener != null) {
        watches.table.addOneShot(read.watchId(), read.op().path(), listener);
      }
    }
    queue.add(request, submit.handle(), submit.deadlineNanos());
  }

  /** Sends a peek ahead of all waiting requests. Fails it if there is no connection. */
  void peek(SessionRequest.Peek request, Object handle, boolean isConnected) {
    Pending pending = queue.create(request);
    pending.handle = handle;
    if (isConnected) {
      peeks.put(pending.xid, pending);
      out.accept(new SessionOutput.Send(new ClientMessage.Peek(pending.xid, request.path())));
    } else {
      fail(pending, Reason.UNAVAILABLE, servers.describe());
    }
  }

  /** Settles a peek; returns false if the response belongs to another request. */
  boolean peeked(ServerMessage.Response response) {
    Pending pending = peeks.remove(response.xid());
    if (pending != null) {
      finish(pending, new SessionOutput.Answered(response.result(), response.zxid()));
    }
    return pending != null;
  }

  private void failPeeks() {
    peeks.values().forEach(each -> fail(each, Reason.UNAVAILABLE, "the connection has ended"));
    peeks.clear();
  }

  private void removeWatch(SessionRequest.RemoveWatch remove) {
    if (!watches.table.remove(remove.watchId())) {
      return;
    }
    List<Pending> unsent =
        queue.takeUnsent(
            pending ->
                pending.request instanceof SessionRequest.AddWatch add
                    && add.watchId() == remove.watchId());
    for (Pending add : unsent) {
      fail(add, Reason.CLOSED, WATCH_CLOSED);
    }
    if (unsent.isEmpty()) {
      queue.add(remove, null, Pending.NO_DEADLINE);
    }
  }

  /** Completes the requests whose deadline has passed. */
  void failExpired(long now) {
    giveUp(queue.takeExpired(now), now);
  }

  /** Completes all requests that have a deadline, because waiting for it is useless. */
  void failWaiting(long now) {
    giveUp(queue.takeExpired(Pending.NO_DEADLINE - 1), now);
  }

  private void giveUp(List<Pending> expired, long now) {
    if (expired.isEmpty()) {
      return;
    }
    String detail = describe(now);
    for (Pending pending : expired) {
      Reason reason = pending.mayTakeEffect() ? Reason.OUTCOME_UNKNOWN : Reason.UNAVAILABLE;
      finish(pending, new SessionOutput.Unanswered(reason, detail, servers.refusal()));
      if (pending.request instanceof SessionRequest.Read read) {
        watches.table.remove(read.watchId());
      }
    }
  }

  /** Describes what the client waits for, and the last result of each server. */
  private String describe(long now) {
    Pending oldest = queue.oldestInFlight();
    return oldest == null
        ? servers.describe()
        : "%d requests without a response, the first for %d ms; %s"
            .formatted(queue.inFlight(), (now - oldest.firstSentNanos) / MILLI, servers.describe());
  }

  private void finish(Pending pending, Outcome outcome) {
    Object handle = pending.handle;
    if (handle != null) {
      pending.handle = null;
      complete(handle, outcome);
    }
  }

  private void fail(Pending pending, Reason reason, String detail) {
    finish(pending, new SessionOutput.Unanswered(reason, detail));
  }

  private void complete(Object handle, Outcome outcome) {
    out.accept(new SessionOutput.Complete(handle, outcome));
  }

  // ---- sending ----------------------------------------------------------------------------------

  /** Sends the waiting requests, as far as the limits allow. */
  void sendWaiting(long now) {
    for (Pending next = queue.nextSendable(); next != null; next = queue.nextSendable()) {
      if (versions.admits(next)) {
        queue.removeNext();
        send(next, now);
      } else if (!refuse(next)) {
        Pending question = versions.ask(queue);
        if (question != null) {
          send(question, now);
        }
        return;
      }
    }
  }

  /** Refuses the next write if its version is not in force, and all earlier requests have ended. */
  private boolean refuse(Pending next) {
    OpResult.Failure refusal = queue.inFlight() == 0 ? versions.refusalOf(next) : null;
    if (refusal != null) {
      queue.removeNext();
      finish(next, new SessionOutput.Answered(refusal, 0));
    }
    return refusal != null;
  }

  /** Sends a request of the client itself at once. */
  void send(SessionRequest request, long now) {
    send(queue.create(request), now);
  }

  private void send(Pending pending, long now) {
    queue.sent(pending, now);
    out.accept(new SessionOutput.Send(pending.message(queue.confirmedUpTo())));
  }

  // ---- responses --------------------------------------------------------------------------------

  /** Settles the oldest request in flight. */
  void answered(ServerMessage.Response response) {
    Pending pending = queue.takeAnswered();
    OpResult result = response.result();
    boolean hasCaller = pending.handle != null;
    versions.answered(pending, result);
    if (pending.request instanceof SessionRequest.Read read && read.watchId() != 0) {
      watchSet(read, result, hasCaller);
    } else if (pending.request instanceof SessionRequest.AddWatch add) {
      watchAdded(add, result);
    } else if (pending.request instanceof SessionRequest.ResumeWatches resume) {
      watches.resumed(resume.watches(), result).forEach(out);
    } else if (pending.request instanceof SessionRequest.Authenticate authenticate) {
      authenticated(authenticate.credential(), result, hasCaller);
    }
    finish(pending, new SessionOutput.Answered(result, response.zxid()));
  }

  private void watchSet(SessionRequest.Read read, OpResult result, boolean hasCaller) {
    WatchKind kind = WatchKind.setBy(read.op(), result);
    if (kind == null) {
      watches.table.remove(read.watchId());
    } else if (hasCaller) {
      watches.table.oneShotRegistered(read.watchId(), kind);
    } else {
      queue.add(new SessionRequest.RemoveWatch(read.watchId()), null, Pending.NO_DEADLINE);
    }
  }

  private void watchAdded(SessionRequest.AddWatch add, OpResult result) {
    WatchNotice notice =
        result instanceof OpResult.Failure failure
            ? watches.table.refused(add.watchId(), failure)
            : watches.table.registered(add.watchId());
    if (notice != null) {
      out.accept(notice);
    }
  }

  private void authenticated(Credential credential, OpResult result, boolean hasCaller) {
    boolean known = credentials.contains(credential);
    if (result instanceof OpResult.Failure failure) {
      if (known && !hasCaller) {
        out.accept(new SessionOutput.CredentialRefused(credential, failure.code()));
      }
    } else if (!known && hasCaller) {
      credentials.add(credential);
    }
  }

  // ---- connections and sessions -----------------------------------------------------------------

  void sessionOpened(ServerMessage.SessionOpened opened, long now) {
    queue.sessionOpened(opened.maxInFlight());
    versions.sessionOpened();
    watches.sessionOpened(opened.zxid());
    mayLackWatches = true;
    authenticate(now);
  }

  void sessionAttached(ServerMessage.SessionAttached attached, long now) {
    List<Pending> again = queue.takeInFlight(attached.maxInFlight());
    authenticate(now);
    watches.sessionAttached(attached.zxid()).forEach(resume -> send(resume, now));
    again.forEach(pending -> send(pending, now));
    mayLackWatches = true;
  }

  /** Whether the server has yet to accept watches of an earlier connection or session. */
  boolean isRestoringWatches() {
    mayLackWatches = mayLackWatches && queue.restoresWatches();
    return mayLackWatches;
  }

  /** Presents the credentials first, because the other requests may need their identities. */
  private void authenticate(long now) {
    credentials.forEach(credential -> send(new SessionRequest.Authenticate(credential), now));
  }

  void connectionLost() {
    failPeeks();
    queue.connectionLost(watches.table::contains);
    watches.connectionLost();
    versions.connectionLost();
  }

  /** Completes all requests except those that the next session takes over. */
  void sessionLost(String reason) {
    watches.table.sessionEnded().forEach(out);
    TreeMap<Long, Pending> adds = new TreeMap<>();
    for (Pending pending : queue.takeAll()) {
      if (pending.request instanceof SessionRequest.AddWatch add) {
        adds.put(add.watchId(), pending);
      } else if (pending.request instanceof SessionRequest.Authenticate && pending.handle != null) {
        queue.add(pending.request, pending.handle, pending.deadlineNanos);
      } else {
        fail(
            pending,
            pending.mayTakeEffect() ? Reason.OUTCOME_UNKNOWN : Reason.SESSION_LOST,
            reason);
      }
    }
    for (SessionRequest.AddWatch watch : watches.table.persistent()) {
      Pending add = adds.remove(watch.watchId());
      if (add != null) {
        queue.add(watch, add.handle, add.deadlineNanos);
      } else {
        queue.add(watch, null, Pending.NO_DEADLINE);
      }
    }
    adds.values().forEach(add -> fail(add, Reason.CLOSED, WATCH_CLOSED));
  }

  /** Completes all requests, because the client is closed. */
  void close(String reason) {
    failPeeks();
    watches.table.sessionEnded().forEach(out);
    for (Pending pending : queue.takeAll()) {
      fail(pending, pending.mayTakeEffect() ? Reason.OUTCOME_UNKNOWN : Reason.CLOSED, reason);
    }
  }
}
