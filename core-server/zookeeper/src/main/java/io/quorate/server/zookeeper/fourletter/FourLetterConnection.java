package io.quorate.server.zookeeper.fourletter;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.quorate.server.config.FourLetterWord;
import io.quorate.server.security.Remote;
import io.quorate.server.threads.Threads;
import io.quorate.server.transport.Channels;
import io.quorate.server.transport.client.ClientPort;
import io.quorate.server.transport.client.PortMeters;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ScheduledFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection that sends a four-letter word. The whole exchange has a deadline. Bytes after the
 * word, such as a line end, are ignored.
 *
 * <p>A client can close its side after the word, like {@code nc -N}, and still read the answer.
 * With TLS, that needs version 1.3 and the JDK's engine.
 *
 * <p>Confined to the event loop.
 */
public final class FourLetterConnection extends ByteToMessageDecoder {
  private static final Logger LOG = LoggerFactory.getLogger(FourLetterConnection.class);

  private static final int WORD_BYTES = 4;

  /** Maximum time from the first byte to the end of the answer. */
  private static final long MILLIS_MAX = 10_000;

  private final ClientPort port;
  private final Answers answers;
  private boolean asked;
  private boolean answered;
  private @Nullable ScheduledFuture<?> deadline;

  public FourLetterConnection(ClientPort port, Answers answers) {
    this.port = port;
    this.answers = answers;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    context.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
    closeAfter(context.channel(), MILLIS_MAX);
  }

  private void closeAfter(Channel channel, long millis) {
    if (deadline != null) {
      deadline.cancel(false);
    }
    deadline =
        Threads.after(
            channel.eventLoop(), Duration.ofMillis(millis), () -> Channels.close(channel));
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    if (!asked) {
      ask(context.channel(), in);
    }
    if (asked) {
      in.skipBytes(in.readableBytes());
    }
  }

  private void ask(Channel channel, ByteBuf in) {
    if (in.readableBytes() < WORD_BYTES) {
      return;
    }
    int start = in.readerIndex();
    String text = in.toString(start, WORD_BYTES, StandardCharsets.ISO_8859_1);
    FourLetterWord word = FourLetterWord.of(text);
    if (word == null) {
      asked = true;
      port.meters().closed(PortMeters.Cause.UNKNOWN_PROTOCOL);
      LOG.debug("client {}: closed, there is no such word", channel.remoteAddress());
      Channels.close(channel);
      return;
    }
    boolean allowed = answers.isAllowed(word);
    boolean hasArgument = word == FourLetterWord.STMK && allowed;
    if (hasArgument && in.readableBytes() < WORD_BYTES + Long.BYTES) {
      return;
    }
    asked = true;
    long argument = hasArgument ? in.getLong(start + WORD_BYTES) : 0;
    AnswerWriter writer =
        new AnswerWriter(
            port,
            channel.eventLoop(),
            channel,
            (page, last) -> channel.writeAndFlush(ByteBufUtil.writeUtf8(channel.alloc(), page)),
            () -> finish(channel));
    if (!allowed) {
      writer.send(Answers.notAllowed(word));
    } else if (!port.security().config().grants(word.role(), Remote.identities(channel))) {
      String role = word.role().name().toLowerCase(Locale.ROOT);
      writer.send(
          Answer.of(word.text() + " is not executed because it needs the role " + role + ".\n"));
    } else if (Answers.isSlow(word)) {
      writer.sendSlow(() -> answers.of(word, argument));
    } else {
      writer.send(answers.of(word, argument));
    }
  }

  /** Does not close at once: unread input would reset the connection and could lose the answer. */
  private void finish(Channel channel) {
    answered = true;
    closeAfter(channel, port.config().lingerTimeout().toMillis());
    if (channel instanceof DuplexChannel duplex && !duplex.isInputShutdown()) {
      Channels.closeOutput(duplex);
    } else {
      Channels.close(channel);
    }
  }

  @Override
  protected void decodeLast(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    in.skipBytes(in.readableBytes());
  }

  @Override
  protected void handlerRemoved0(ChannelHandlerContext context) {
    if (deadline != null) {
      deadline.cancel(false);
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event == ChannelInputShutdownEvent.INSTANCE && (answered || !asked)) {
      Channels.close(context.channel());
    } else {
      context.fireUserEventTriggered(event);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    LOG.debug("client {}: closed: {}", context.channel().remoteAddress(), cause.toString());
    Channels.close(context.channel());
  }
}
