package io.quorate.server.zookeeper;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.quorate.data.Identity;
import io.quorate.data.internal.ErrorCode;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.config.AuthConfig;
import io.quorate.server.request.ClientInbox;
import io.quorate.server.request.ServerView;
import io.quorate.server.security.LoginRefusedException;
import io.quorate.server.security.Proof;
import io.quorate.server.security.Security;
import io.quorate.server.threads.Threads;
import io.quorate.server.transport.Channels;
import io.quorate.server.transport.client.Admission;
import io.quorate.server.transport.client.ClientPort;
import io.quorate.server.transport.client.ClientSocket;
import io.quorate.server.zookeeper.AuthRequests.Login;
import io.quorate.server.zookeeper.AuthRequests.SaslStep;
import io.quorate.tls.Reloadable;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ScheduledFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The connection of a ZooKeeper client. It reads and writes frames and keeps the session alive. */
public final class ZooKeeperConnection extends ClientSocket {
  /** The default of ZooKeeper's {@code jute.maxbuffer}. */
  static final int FRAME_BYTES_MAX = 0xFFFFF;

  /** Calls of {@link ZooKeeperSession#keepAlive} per session timeout. */
  private static final int KEEP_ALIVES = 4;

  private final Channel channel;
  private final ClientInbox inbox;
  private final Security security;
  private final @Nullable Reloadable<Jaas> jaas;
  private final ZooKeeperSession session;
  private @Nullable ByteBuf out;
  private @Nullable ScheduledFuture<?> keepAlive;

  /** Hashes of the accepted credentials. Repeating a login must not use more memory. */
  private final Set<List<?>> accepted = new HashSet<>();

  /** Null before the first step. Only the steps use it, one after the other. */
  private volatile Jaas.@Nullable Login login;

  /**
   * @param jaas null without SASL
   */
  ZooKeeperConnection(
      ClientPort port, Channel channel, Admission admission, @Nullable Reloadable<Jaas> jaas) {
    super(port, channel, admission, false);
    this.channel = channel;
    this.inbox = port.inbox();
    this.security = port.security();
    this.jaas = jaas;
    session = new ZooKeeperSession(new Bridge(), security.config().zooKeeper().allowsReconfig());
  }

  private final class Bridge implements ZooKeeperSession.Connection {
    @Override
    public void deliver(ClientMessage message, int bytes) {
      ZooKeeperConnection.this.deliver(message, bytes);
    }

    @Override
    public void send(byte[] frame) {
      if (out == null) {
        sendNow(frame);
      } else {
        out.writeBytes(frame);
      }
    }

    @Override
    public <T> void inspect(Duration delay, Function<ServerView, T> question, Consumer<T> then) {
      Consumer<ServerView> look =
          view -> {
            if (!view.hasState()) {
              end();
              return;
            }
            T result = question.apply(view);
            session.later(
                () -> {
                  if (channel.isActive()) {
                    then.accept(result);
                    noteHeld();
                    updateReading();
                  }
                });
          };
      var unused = Threads.after(channel.eventLoop(), delay, () -> inbox.ask(look));
    }

    @Override
    public void decode(ByteBuffer frame, Consumer<ByteBuffer> decoder) {
      ZooKeeperConnection.this.decode(frame, decoder);
    }

    @Override
    public void later(Runnable task) {
      Channels.later(channel, task);
    }

    @Override
    public void sasl(byte[] token, Consumer<SaslStep> done) {
      Reloadable<Jaas> file = jaas;
      if (file == null && needsLogin()) {
        security
            .logins()
            .check(
                channel,
                ZooKeeperConnection::refuseSasl,
                done,
                reason -> done.accept(SaslStep.FAILED));
        return;
      }
      if (file == null) {
        done.accept(SaslStep.IGNORED);
        return;
      }
      Consumer<SaslStep> passed =
          step -> {
            if (step.identity() != null) {
              loggedIn(step.identity());
            }
            done.accept(step);
          };
      security
          .logins()
          .check(channel, () -> evaluate(file, token), passed, reason -> done.accept(failedSasl()));
    }

    @Override
    public void logIn(String scheme, byte[] credential, Consumer<Login> done) {
      List<?> hash = List.of(scheme, Identity.digest(credential));
      Consumer<Identity> passed =
          identity -> {
            accepted.add(hash);
            loggedIn(identity);
            done.accept(Login.ACCEPTED);
          };
      Consumer<String> refused = reason -> done.accept(Login.REFUSED);
      if (accepted.contains(hash)) {
        done.accept(Login.ACCEPTED);
      } else if (scheme.equals(Identity.DIGEST)) {
        Runnable noUser = needsLogin() ? null : () -> done.accept(Login.NO_USER);
        security.logins().checkDigest(channel, credential, noUser, passed, refused);
      } else {
        security.logins().check(channel, scheme, credential, passed, refused);
      }
    }

    @Override
    public void end() {
      channel.eventLoop().execute(ZooKeeperConnection.this::close); // after what is being sent
    }
  }

  /** Whether a password or a token can give the client the identity that the server requires. */
  private boolean takesLogins() {
    return security.logins().acceptsCredentials()
        && security.config().auth().requiredSchemes().contains(Identity.USER);
  }

  /**
   * Whether only a password or a token admits the client. An earlier login must not change the
   * answer, because clients send their credentials in another order when they reconnect.
   */
  private boolean needsLogin() {
    AuthConfig auth = security.config().auth();
    List<Identity> others =
        verifiedIdentities().stream().filter(each -> !each.scheme().equals(Identity.USER)).toList();
    return takesLogins()
        && auth.lacksIdentity(others)
        && !auth.requiredSchemes().contains(Identity.DIGEST);
  }

  private static SaslStep refuseSasl() throws LoginRefusedException {
    throw new LoginRefusedException(
        "the client uses SASL, which needs zookeeper.sasl.jaas. For a user of auth.users.file, it"
            + " must use the scheme digest, password or token");
  }

  private SaslStep evaluate(Reloadable<Jaas> file, byte[] token) throws LoginRefusedException {
    Jaas.Login present = login == null ? file.refresh().new Login() : login;
    login = present;
    byte[] answer = present.evaluate(token);
    Identity identity = present.identity();
    if (identity != null) {
      security.revocations().watch(channel, new Proof(identity, () -> present.lapse(file.get())));
    }
    return new SaslStep(answer, identity, 0);
  }

  private SaslStep failedSasl() {
    AuthConfig auth = security.config().auth();
    if (auth.required() && auth.requiredSchemes().contains(Identity.SASL)) {
      return new SaslStep(null, null, ZooKeeperSession.IDENTITY_REQUIRED);
    }
    return security.config().zooKeeper().allowsFailedSasl() ? SaslStep.IGNORED : SaslStep.FAILED;
  }

  @Override
  public boolean speaksZooKeeper() {
    return true;
  }

  @Override
  public boolean readsOneState() {
    return session.readsOneState();
  }

  @Override
  public boolean skipsAcl() {
    return security.config().zooKeeper().skipsAcl();
  }

  @Override
  public boolean logsInLate() {
    return jaas != null || takesLogins();
  }

  @Override
  protected void write(ServerMessage message, ByteBuf to) {
    if (message instanceof ServerMessage.Refused refused
        && refused.code() == ErrorCode.AUTH_FAILED) {
      security.logins().logRefusal(channel, refused.reason());
    }
    boolean wanted = session.wantsMore();
    out = to;
    try {
      session.heard(message);
    } catch (RuntimeException e) {
      // The node must not fail because of one client, which loses its connection instead.
      channel.pipeline().fireExceptionCaught(e);
    } finally {
      out = null;
    }
    noteHeld();
    long timeoutMillis = session.timeoutMillis();
    if (keepAlive == null && timeoutMillis > 0) {
      long pause = Math.max(1, timeoutMillis / KEEP_ALIVES);
      keepAlive = Threads.every(channel.eventLoop(), Duration.ofMillis(pause), session::keepAlive);
    }
    if (session.wantsMore() != wanted) {
      updateReading();
    }
  }

  @Override
  public boolean takesReadOnly(long appliedZxid) {
    return session.takesReadOnly(appliedZxid);
  }

  @Override
  public long lastZxidBefore() {
    return session.lastZxidBefore();
  }

  @Override
  protected boolean wantsMore() {
    return session.wantsMore();
  }

  @Override
  protected int heldBytes() {
    return session.heldBytes();
  }

  @Override
  protected void ended() {
    if (keepAlive != null) {
      keepAlive.cancel(false);
    }
  }

  @Override
  protected int frameBytesMax() {
    return FRAME_BYTES_MAX;
  }

  @Override
  protected void readFrame(ByteBuffer frame) {
    session.received(frame);
  }
}
