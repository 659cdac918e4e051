package io.quorate.server.admin;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.LastHttpContent;
import io.quorate.data.Identity;
import io.quorate.server.threads.Threads;
import io.quorate.server.transport.Channels;
import io.quorate.server.transport.PendingConnections;
import io.quorate.server.web.HttpProblem;
import io.quorate.server.web.Response;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the page {@code /backup} to one client at a time. Each transfer has a thread of its own, so
 * that it does not delay the health checks. Thread-safe.
 */
final class BackupPage {
  static final String PATH = "/backup";

  /** A client posts here when it has verified and stored a backup. */
  static final String SAVED_PATH = "/backup/saved";

  private static final Logger LOG = LoggerFactory.getLogger(BackupPage.class);

  /** A transfer occupies disk space and excludes other backups, so a client must keep reading. */
  private static final long STALL_SECONDS_MAX = 60;

  private final BackupSource source;
  private final PendingConnections limited;
  private final AtomicBoolean busy = new AtomicBoolean();

  /**
   * @param limited the connections with a deadline, from which a transfer is exempt
   */
  BackupPage(BackupSource source, PendingConnections limited) {
    this.source = source;
    this.limited = limited;
  }

  void denied(List<Identity> client) {
    source.denied(client);
  }

  /** Records that the last backup is stored. Called on the event loop of the channel. */
  void saved(Channel channel) {
    limited.remove(channel);
    var unused =
        Threads.start(
            Thread.currentThread().getName() + "-backup",
            () -> {
              try {
                if (!source.saved()) {
                  throw HttpProblem.Code.CONFLICT.because(
                      "This server has sent no backup since its start.");
                }
                AdminHandler.answer(channel, new Response(200, AdminPages.TEXT, "recorded\n"));
              } catch (IOException | RuntimeException e) {
                AdminHandler.answer(channel, HttpProblem.of(e).response());
              }
            });
  }

  /** Begins the transfer. Called on the event loop of the channel. */
  void send(Channel channel, List<Identity> client) {
    if (!busy.compareAndSet(false, true)) {
      throw unavailable("it is sending another backup");
    }
    limited.remove(channel);
    var unused =
        Threads.start(
            Thread.currentThread().getName() + "-backup", () -> transfer(channel, client));
  }

  private void transfer(Channel channel, List<Identity> client) {
    Body body = new Body(channel);
    HttpProblem failure = null;
    try {
      source.write(client, body);
    } catch (IOException e) {
      LOG.warn("A backup for {} failed: {}", channel.remoteAddress(), e.getMessage());
      failure = unavailable(String.valueOf(e.getMessage()));
    } catch (RuntimeException e) {
      failure = HttpProblem.of(e);
    } finally {
      busy.set(false);
    }
    if (!channel.isOpen()) {
      return;
    }
    if (failure == null) {
      channel
          .writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT)
          .addListener(ChannelFutureListener.CLOSE);
    } else if (body.begun) {
      Channels.close(channel); // without the last chunk, so that the client notices the failure
    } else {
      AdminHandler.answer(channel, failure.response());
    }
  }

  private static HttpProblem unavailable(String reason) {
    return HttpProblem.Code.UNAVAILABLE.because("This server cannot make a backup: %s.", reason);
  }

  /** Sends the head of the response before its first byte. Each write waits for the socket. */
  private static final class Body extends OutputStream {
    private final Channel channel;
    private boolean begun;

    Body(Channel channel) {
      this.channel = channel;
    }

    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      if (!begun) {
        begun = true;
        HttpResponse head = AdminHandler.headOf(200, "application/octet-stream");
        head.headers().set(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
        send(head);
      }
      send(new DefaultHttpContent(Unpooled.wrappedBuffer(bytes, offset, length)));
    }

    private void send(Object message) throws IOException {
      ChannelFuture sent = channel.writeAndFlush(message);
      if (!sent.awaitUninterruptibly(STALL_SECONDS_MAX, TimeUnit.SECONDS)) {
        throw new IOException("the client has read nothing for " + STALL_SECONDS_MAX + " s");
      }
      if (!sent.isSuccess()) {
        throw new IOException("the connection was closed", sent.cause());
      }
    }
  }
}
