package io.quorate.server.transport.client;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.quorate.data.internal.ErrorCode;
import io.quorate.protocol.Framing;
import io.quorate.protocol.NativeCodec;
import io.quorate.protocol.ProtocolException;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.security.Logins;
import io.quorate.server.transport.Channels;
import io.quorate.server.transport.client.PortMeters.Cause;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One native client. */
public final class NativeConnection extends ClientSocket {
  /**
   * A client opens its session and may give up, and otherwise sends only probes before an answer.
   */
  private static final int MESSAGES_DURING_LOGIN_MAX = 2;

  private final Logins logins;
  private final MemberStatuses members;
  private final RetryTimes retries;
  private final Channel channel;
  private boolean first = true;

  /** Delivers the messages that wait for the check of the login; null if there is no such check. */
  private @Nullable List<Runnable> afterLogin;

  public NativeConnection(ClientPort port, Channel channel, Admission admission) {
    super(port, channel, admission, true);
    this.logins = port.security().logins();
    this.members = port.members();
    this.retries = port.retries();
    this.channel = channel;
  }

  @Override
  public void relayStatus(long xid, int serverId) {
    var unused =
        members
            .of(serverId)
            .whenComplete(
                (status, failure) ->
                    Channels.later(
                        channel,
                        () -> {
                          if (status != null) {
                            send(new ServerMessage.Status(xid, status));
                            flush();
                          } else {
                            String reason = "no answer from server " + serverId;
                            send(new ServerMessage.Refused(ErrorCode.NOT_SERVING, reason));
                            close();
                          }
                        }));
  }

  @Override
  protected void write(ServerMessage message, ByteBuf out) {
    byte[] body = NativeCodec.encode(withRetryTime(message));
    out.ensureWritable(Framing.LENGTH_BYTES + body.length);
    out.writeInt(body.length).writeBytes(body);
  }

  private ServerMessage withRetryTime(ServerMessage message) {
    return message instanceof ServerMessage.Refused refused
            && refused.code() == ErrorCode.OVERLOADED
            && !isEstablished()
        ? new ServerMessage.Refused(
            refused.code(),
            refused.reason(),
            retries.nextMillis(channel.eventLoop().ticker().nanoTime()))
        : message;
  }

  @Override
  protected void readMagic(int magic) {
    if (magic == Framing.MAGIC) {
      begin();
    } else {
      refuse(
          Cause.MALFORMED,
          ErrorCode.UNIMPLEMENTED,
          "native protocol version "
              + (Framing.MAGIC & 0xFF)
              + " expected, found "
              + (magic & 0xFF));
    }
  }

  @Override
  protected int frameBytesMax() {
    return isEstablished() ? Framing.BODY_BYTES_MAX : Framing.BODY_BYTES_BEFORE_SESSION_MAX;
  }

  @Override
  protected void readFrame(ByteBuffer frame) {
    int bytes = frame.remaining();
    ClientMessage message;
    try {
      message = NativeCodec.decodeClient(frame);
    } catch (ProtocolException e) {
      Cause cause = e.code() == ErrorCode.REQUEST_TOO_LARGE ? Cause.TOO_LARGE : Cause.MALFORMED;
      refuse(cause, e.code(), String.valueOf(e.getMessage()));
      return;
    }
    if (first && message instanceof ClientMessage.Auth login) {
      logIn(login);
    } else if (afterLogin == null) {
      deliver(message, bytes);
    } else if (message.isProbe()) {
      answerProbe();
    } else if (afterLogin.size() < MESSAGES_DURING_LOGIN_MAX) {
      afterLogin.add(() -> deliver(message, bytes));
    } else {
      refuse(
          Cause.MALFORMED, ErrorCode.MALFORMED, "expected no request before the session is open");
    }
    first = false;
  }

  /** A slow login must not look like a frozen server. */
  private void answerProbe() {
    if (channel.isWritable()) {
      byte[] body = NativeCodec.encode(ServerMessage.Pong.OF_PROBE);
      sendNow(
          ByteBuffer.allocate(Framing.LENGTH_BYTES + body.length)
              .putInt(body.length)
              .put(body)
              .array());
    }
  }

  @Override
  protected boolean waitsForLogin() {
    return afterLogin != null;
  }

  private void logIn(ClientMessage.Auth login) {
    List<Runnable> waiting = new ArrayList<>();
    afterLogin = waiting;
    logins.check(
        channel,
        login.scheme(),
        login.credential(),
        identity -> {
          loggedIn(identity);
          afterLogin = null;
          waiting.forEach(Runnable::run);
        },
        reason -> refuse(Cause.LOGIN, ErrorCode.AUTH_FAILED, reason));
  }
}
