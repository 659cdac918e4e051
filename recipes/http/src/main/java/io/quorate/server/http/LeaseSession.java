package io.quorate.server.http;

import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.QuorateClient;
import io.quorate.client.SessionLostException;
import io.quorate.client.connection.SessionDriver;
import io.quorate.client.connection.SessionIo;
import io.quorate.client.connection.SessionRunner;
import io.quorate.client.session.SessionInput;
import io.quorate.client.session.SessionOutput;
import io.quorate.client.session.SessionRequest;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.ZnodePath;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.recipes.lock.internal.Ephemeral;
import io.quorate.server.base.Invariant;
import io.quorate.server.web.User;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The session of a lease, while it is attached to this server.
 *
 * <p>Unlike an ordinary client, it never pings and never reconnects, because only the HTTP client
 * may keep the lease alive. The ensemble refuses its writes as soon as another server attaches the
 * session. So until its end, it knows of every write of the lease.
 */
final class LeaseSession {
  /** More than the znodes of one request with its aliases. */
  private static final int LISTED_MAX = 8;

  private final User user;
  private final ClientMessage handshake;
  private final CompletableFuture<Void> ready = new CompletableFuture<>();
  private final CompletableFuture<ServerMessage.Refused> over = new CompletableFuture<>();
  private final Queue<Pending> pending = new ArrayDeque<>();
  private final QuorateClient client;
  private SessionIo.@Nullable Link link;
  private @Nullable LeaseId id;
  private long timeoutMillis;
  private long lastXid;
  private long lastWrite;
  private long answeredWrite;
  private @Nullable Ephemeral request;

  private record Pending(boolean writes, Consumer<SessionOutput.Outcome> done) {}

  private LeaseSession(
      LocalClients clients, User user, @Nullable LeaseId id, ClientMessage handshake) {
    this.user = user;
    this.id = id;
    this.handshake = handshake;
    client = clients.inSession(user, this);
  }

  static LeaseSession open(LocalClients clients, User user, long timeoutMillis, String name) {
    return new LeaseSession(
        clients, user, null, new ClientMessage.OpenSession(timeoutMillis, name));
  }

  static LeaseSession attach(LocalClients clients, User user, LeaseId id) {
    return new LeaseSession(
        clients, user, id, new ClientMessage.AttachSession(id.sessionId(), id.secret(), 0));
  }

  /** Completes when the other methods may be called. Fails if the session ends here before. */
  CompletableFuture<Void> ready() {
    return ready;
  }

  /** Completes with the reason why this server no longer has the session. */
  CompletableFuture<ServerMessage.Refused> over() {
    return over;
  }

  User user() {
    return user;
  }

  LeaseId id() {
    return Invariant.present(id, "the session is not open yet");
  }

  long timeoutMillis() {
    return timeoutMillis;
  }

  /** Returns a client for reads and writes in this session. It has no watches. */
  QuorateClient client() {
    return client;
  }

  /** Returns the number of writes that any server has sent in this session, even failed ones. */
  long writes() {
    return lastWrite;
  }

  /** Returns the request for a lock that this server has queued in the session, if any. */
  @Nullable Ephemeral request() {
    return request;
  }

  void setRequest(@Nullable Ephemeral queued) {
    request = queued;
  }

  /** Returns the path of the znode that the lease serves. */
  CompletableFuture<Optional<String>> znode() {
    CompletableFuture<Optional<String>> found = new CompletableFuture<>();
    ReadOp read = new ReadOp.Ephemerals(ZnodePath.ROOT, "", LISTED_MAX);
    send(
        new ClientMessage.Read(++lastXid, read, 0, false),
        false,
        outcome -> {
          if (outcome instanceof SessionOutput.Answered answer
              && answer.result() instanceof OpResult.Paths page) {
            found.complete(Leases.servedAmong(page.paths()));
          } else {
            found.completeExceptionally(
                new SessionLostException("This server cannot read the lease. Try again."));
          }
        });
    return found;
  }

  /** Ends the session for good. */
  CompletableFuture<Void> revoke() {
    CompletableFuture<Void> done = new CompletableFuture<>();
    send(
        new ClientMessage.CloseSession(++lastXid),
        true,
        outcome -> {
          if (outcome instanceof SessionOutput.Answered answer
              && answer.result() instanceof OpResult.Done) {
            done.complete(null);
          } else {
            done.completeExceptionally(
                new OutcomeUnknownException("The lease may have ended or not. Try again."));
          }
        });
    return done;
  }

  /** Gives the session up here. It continues in the ensemble. */
  void detach(String reason) {
    end(new ServerMessage.Refused(ErrorCode.NOT_SERVING, reason));
  }

  private void end(ServerMessage.Refused why) {
    if (!over.complete(why)) {
      return;
    }
    Invariant.present(link, "the session has no link").close();
    ready.completeExceptionally(new SessionLostException(why.reason()));
    for (Pending next = pending.poll(); next != null; next = pending.poll()) {
      SessionOutput.Reason reason =
          next.writes() ? SessionOutput.Reason.OUTCOME_UNKNOWN : SessionOutput.Reason.SESSION_LOST;
      next.done().accept(new SessionOutput.Unanswered(reason, why.reason()));
    }
  }

  private void send(ClientMessage message, boolean writes, Consumer<SessionOutput.Outcome> done) {
    if (over.isDone()) {
      done.accept(
          new SessionOutput.Unanswered(SessionOutput.Reason.SESSION_LOST, over.join().reason()));
    } else {
      pending.add(new Pending(writes, done));
      Invariant.present(link, "the session has no link").write(message);
    }
  }

  private void received(ServerMessage message) {
    if (over.isDone()) {
      return;
    }
    if (message instanceof ServerMessage.Response response) {
      Pending oldest = pending.remove();
      answeredWrite += oldest.writes() ? 1 : 0;
      oldest.done().accept(new SessionOutput.Answered(response.result(), response.zxid()));
    } else if (message instanceof ServerMessage.SessionOpened opened) {
      id = LeaseId.of(opened.sessionId(), opened.secret());
      timeoutMillis = opened.timeoutMillis();
      ready.complete(null);
    } else if (message instanceof ServerMessage.SessionAttached attached) {
      timeoutMillis = attached.timeoutMillis();
      lastWrite = attached.lastWrite();
      answeredWrite = lastWrite;
      ready.complete(null);
    } else if (message instanceof ServerMessage.Refused refused) {
      end(refused);
    }
  }

  private ClientMessage messageFor(SessionRequest next) {
    if (next instanceof SessionRequest.Write write) {
      return new ClientMessage.Write(++lastXid, ++lastWrite, answeredWrite, write.op());
    }
    SessionRequest.Read read = (SessionRequest.Read) next;
    return new ClientMessage.Read(++lastXid, read.op(), 0, read.linearizable());
  }

  /** Returns what executes the requests of {@link #client}. */
  SessionRunner runner(SessionIo io, SessionDriver.Sink sink) {
    return new SessionRunner() {
      @Override
      public void start() {
        link = io.connect("localhost", new Connection());
        link.write(handshake);
      }

      @Override
      public boolean submit(SessionInput input) {
        SessionInput.Submit submit = (SessionInput.Submit) input;
        send(
            messageFor(submit.request()),
            submit.request() instanceof SessionRequest.Write,
            outcome -> sink.output(new SessionOutput.Complete(submit.handle(), outcome)));
        return true;
      }

      @Override
      public void readIfWanted() {}
    };
  }

  private final class Connection implements SessionIo.Events {
    @Override
    public void up() {}

    @Override
    public void received(ServerMessage message) {
      LeaseSession.this.received(message);
    }

    @Override
    public void idle() {}

    @Override
    public void down(String cause) {
      detach(cause);
    }
  }
}
