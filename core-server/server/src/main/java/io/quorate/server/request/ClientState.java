package io.quorate.server.request;

import io.quorate.data.Identity;
import io.quorate.data.internal.ErrorCode;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.base.Invariant;
import io.quorate.server.statemachine.Command;
import io.quorate.server.statemachine.Requester;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A client's connection and its unanswered requests. The client first opens or attaches a session,
 * and then speaks for it until the end of the connection. A connection never changes its session.
 */
final class ClientState {
  /** The phases of a connection. */
  enum Phase {
    /** The client must open or attach a session. It may ask for the status. */
    NEW,
    /** The client knows its session, but the log must not hear of it before the login. */
    PROMISED,
    /** The opening or attach was proposed and is not applied yet. */
    ENTERING,
    /** The connection has a session. */
    BOUND,
    /** The connection is refused or closed. Nothing is sent or accepted any more. */
    OVER
  }

  /**
   * A session that the client knows before its login.
   *
   * @param opens null if the session exists already
   */
  record Promise(
      long sessionId,
      byte[] secretHash,
      long timeoutMillis,
      Command.AttachSession.@Nullable Promised opens) {}

  /** Approximate memory of an identity without its text. */
  private static final int IDENTITY_BYTES = 128;

  private final ClientConnection connection;
  private Phase phase = Phase.NEW;

  /** Names the proposed opening or attach; meaningful while ENTERING. */
  private long tag;

  /** The secret of the session being opened; null otherwise. */
  private byte @Nullable [] newSecret;

  /** Enters the promised session; null unless the connection got one before its login. */
  private @Nullable Promise promise;

  private long sessionId;
  private long attachZxid;

  /** Number of the newest write of this connection; 0 before the first. */
  private long lastNumber;

  private boolean closing;

  /** Whether the client may only read. Its session is not in the log, or not attached there. */
  private boolean readOnly;

  /** Silence after which a client that only reads is refused. */
  private long readerTimeoutMillis;

  /** When the newest message came. */
  private long arrivedNanos;

  private int arrivedBytes;

  /** The expected size of the answer to the newest message; 0 unless it is large. */
  private long largeAnswerBytes;

  private List<Identity> identities;

  /** Unanswered requests in order of arrival. */
  private final ArrayDeque<PendingRequest> requests = new ArrayDeque<>();

  /** Those of {@link #requests} that were proposed and not applied yet, in the same order. */
  private final ArrayDeque<PendingRequest> proposed = new ArrayDeque<>();

  /** Memory of the credentials that this connection has proven, a part of the pending bytes. */
  private long identityBytes;

  /** How much the replicated state has grown by the writes of this connection; 0 or more. */
  private long grownBytes;

  private final MessageCounts traffic;

  /** When its first message came; 0 before. */
  private long firstArrivedNanos;

  /** Null if each page of a listing shows the present children. */
  private final @Nullable Listing listing;

  private final HeldState heldState = new HeldState();

  ClientState(ClientConnection connection, MessageCounts allTraffic) {
    traffic = new MessageCounts(allTraffic);
    this.connection = connection;
    this.identities = Authenticator.atFirst(connection);
    listing = connection.speaksZooKeeper() ? new Listing() : null;
  }

  long connectionId() {
    return connection.id();
  }

  /** The connection itself. */
  ClientConnection client() {
    return connection;
  }

  /** The listing under way; null if each page shows the present children. */
  @Nullable Listing listing() {
    return listing;
  }

  /** See {@link ClientConnection#readsOneState}. */
  HeldState heldState() {
    return heldState;
  }

  /** A message is handled now, which arrived at that time. */
  void arrived(ClientMessage message, int bytes, long nanos) {
    if (firstArrivedNanos == 0) {
      firstArrivedNanos = nanos;
    }
    arrivedNanos = nanos;
    arrivedBytes = bytes;
    traffic.count(message);
  }

  void expectsAnswerOf(long largeBytes) {
    largeAnswerBytes = largeBytes;
  }

  MessageCounts traffic() {
    return traffic;
  }

  long firstArrivedNanos() {
    return firstArrivedNanos;
  }

  long arrivedNanos() {
    return arrivedNanos;
  }

  /** Memory of the newest message. */
  int arrivedBytes() {
    return arrivedBytes;
  }

  Phase phase() {
    return phase;
  }

  boolean isBound() {
    return phase == Phase.BOUND;
  }

  /** Whether the connection has a session, or has asked for one. */
  boolean hasSession() {
    return isBound() || phase == Phase.ENTERING || phase == Phase.PROMISED;
  }

  /** Returns the session that was promised before the login, until it is bound; otherwise null. */
  @Nullable Promise promise() {
    return promise;
  }

  void promise(Promise session) {
    Invariant.check(phase == Phase.NEW, "a connection gets one promise, found %s", phase);
    phase = Phase.PROMISED;
    promise = session;
  }

  long tag() {
    return tag;
  }

  byte @Nullable [] newSecret() {
    return newSecret;
  }

  long sessionId() {
    return sessionId;
  }

  /** Zxid at which this connection attached or opened its session. */
  long attachZxid() {
    return attachZxid;
  }

  long lastNumber() {
    return lastNumber;
  }

  /** Identities for the requests that arrive now. Immutable. */
  List<Identity> identities() {
    return identities;
  }

  /** Returns the session, if there is one, and the present identities. */
  Requester caller() {
    return new Requester(sessionId, identities);
  }

  void setIdentities(List<Identity> proven) {
    identities = List.copyOf(proven);
    long bytes = 0;
    for (Identity identity : identities) {
      bytes += IDENTITY_BYTES + identity.id().length();
    }
    holdIdentities(bytes);
  }

  private void holdIdentities(long bytes) {
    traffic.addPendingBytes(bytes - identityBytes);
    identityBytes = bytes;
  }

  boolean isClosing() {
    return closing;
  }

  /**
   * The command that opens or attaches a session is proposed.
   *
   * @param secret of the session to open; null for an attach
   */
  void enter(long newTag, byte @Nullable [] secret) {
    Invariant.check(
        phase != Phase.BOUND && phase != Phase.OVER,
        "a connection gets one session, found %s",
        phase);
    phase = Phase.ENTERING;
    tag = newTag;
    newSecret = secret;
  }

  /** The session is opened or attached. */
  void bind(long id, long attachedAt) {
    Invariant.check(phase == Phase.ENTERING, "only a connection that enters is bound: %s", phase);
    phase = Phase.BOUND;
    newSecret = null;
    promise = null;
    sessionId = id;
    attachZxid = attachedAt;
  }

  /**
   * The client may only read, with a session that only this server knows, or that is not attached.
   */
  void bindToRead(long id, long timeoutMillis) {
    Invariant.check(
        phase == Phase.NEW || phase == Phase.ENTERING, "a connection enters once: %s", phase);
    phase = Phase.BOUND;
    readOnly = true;
    sessionId = id;
    readerTimeoutMillis = timeoutMillis;
  }

  boolean isReadOnly() {
    return readOnly;
  }

  /** Whether the client may only read, and was silent for its timeout. */
  boolean isSilentReader(long nowNanos) {
    return readOnly && nowNanos - arrivedNanos > readerTimeoutMillis * 1_000_000L;
  }

  /** Queues a request behind the earlier ones; {@code number} 0 if it is no write. */
  void add(PendingRequest request, long number) {
    request.arrived(arrivedNanos, arrivedBytes);
    request.setLargeAnswerBytes(largeAnswerBytes);
    traffic.addLargeAnswerBytes(largeAnswerBytes);
    requests.add(request);
    traffic.addWork(request.work());
    traffic.addPendingBytes(request.bytes());
    if (request.payload() != null) {
      proposed.add(request);
    }
    if (number != 0) {
      lastNumber = number;
    }
  }

  /** The end of the session was requested. No request may follow. */
  void setClosing() {
    closing = true;
  }

  @Nullable PendingRequest oldest() {
    return requests.peek();
  }

  void removeOldest() {
    PendingRequest removed = requests.remove();
    traffic.addWork(-removed.work());
    traffic.addLargeAnswerBytes(-removed.largeAnswerBytes());
    if (removed.payload() == null) {
      traffic.addPendingBytes(-removed.bytes());
    }
  }

  /** A write of this connection has changed the size of the state. */
  void stateGrew(long difference) {
    grownBytes = Math.max(0, grownBytes + difference);
  }

  long grownBytes() {
    return grownBytes;
  }

  int requestCount() {
    return requests.size();
  }

  /**
   * The client has the answers up to that number. Drops answers that were given without the log.
   */
  void confirmed(long number) {
    while (!proposed.isEmpty()
        && proposed.element().answer() != null
        && proposed.element().message() instanceof ClientMessage.Write write
        && write.number() <= number) {
      removeOldestProposed();
    }
  }

  @Nullable PendingRequest oldestProposed() {
    return proposed.peek();
  }

  void removeOldestProposed() {
    traffic.addPendingBytes(-proposed.remove().bytes());
  }

  /** Requests that must be proposed again when the leader changes, in their order. */
  Collection<PendingRequest> proposed() {
    return proposed;
  }

  /** Queues a message until the connection is flushed. */
  void send(ServerMessage message) {
    connection.send(message);
    traffic.countSent();
  }

  /** Closes the connection after the queued messages. */
  void end() {
    gone();
    connection.flush();
    connection.close();
  }

  /** The connection loses its session. {@link #end} follows, after the client was told why. */
  void leave() {
    phase = Phase.OVER;
    endViews();
  }

  /** As {@link #end}, for a connection that is closed already. */
  void gone() {
    phase = Phase.OVER;
    holdIdentities(0);
    endViews();
    while (!requests.isEmpty()) {
      removeOldest();
    }
    while (!proposed.isEmpty()) {
      removeOldestProposed();
    }
  }

  private void endViews() {
    heldState.end();
    endListing();
  }

  void endListing() {
    if (listing != null) {
      listing.end();
    }
  }

  /** Whether the connection must be closed after an answer with this code. */
  static boolean endsConnection(ErrorCode code) {
    return ENDING.contains(code);
  }

  private static final List<ErrorCode> ENDING =
      List.of(
          ErrorCode.SESSION_EXPIRED,
          ErrorCode.SESSION_MOVED,
          ErrorCode.WRITE_GAP,
          ErrorCode.TOO_MANY_IN_FLIGHT,
          ErrorCode.MALFORMED);

  @Override
  public String toString() {
    return phase + " connection " + connection.id() + " from " + connection.remoteAddress();
  }
}
