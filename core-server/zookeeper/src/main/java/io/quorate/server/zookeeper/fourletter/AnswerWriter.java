package io.quorate.server.zookeeper.fourletter;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
import io.quorate.server.request.ServerView;
import io.quorate.server.transport.Channels;
import io.quorate.server.transport.client.ClientPort;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends an answer to one connection. The node creates a page after the previous one was sent, so a
 * slow client needs the memory of one page. The connection must have a deadline.
 */
final class AnswerWriter {
  private static final Logger LOG = LoggerFactory.getLogger(AnswerWriter.class);

  /** Writes the pages in the protocol of the connection. */
  interface Output {
    ChannelFuture write(CharSequence page, boolean last);
  }

  private final ClientPort port;
  private final EventLoop nodeLoop;
  private final Channel channel;
  private final Output output;
  private final Runnable finish;

  /**
   * @param finish runs on the event loop of the channel, after the last page was written
   */
  AnswerWriter(
      ClientPort port, EventLoop nodeLoop, Channel channel, Output output, Runnable finish) {
    this.port = port;
    this.nodeLoop = nodeLoop;
    this.channel = channel;
    this.output = output;
    this.finish = finish;
  }

  /** Prepares an answer on another thread, because an event loop must not wait for a disk. */
  void sendSlow(Supplier<Answer> answer) {
    port.fileReader().execute(() -> attempt(() -> send(answer.get())));
  }

  /** Lets the node create the next page, and then writes it. Any thread. */
  void send(Answer answer) {
    if (nodeLoop.inEventLoop()) {
      port.inbox().ask(server -> attempt(() -> page(server, answer)));
    } else {
      nodeLoop.execute(() -> send(answer));
    }
  }

  private void attempt(Runnable step) {
    try {
      if (channel.isActive()) {
        step.run();
      }
    } catch (RuntimeException e) {
      LOG.error(
          "Closed the connection of client {}, because writing a response failed.",
          channel.remoteAddress(),
          e);
      Channels.close(channel);
    }
  }

  private void page(ServerView server, Answer answer) {
    StringBuilder text = new StringBuilder();
    boolean more = answer.next(server, text);
    output
        .write(text, !more)
        .addListener(
            written -> {
              if (!written.isSuccess()) {
                Channels.close(channel);
              } else if (more) {
                Channels.later(channel, () -> send(answer));
              } else {
                finish.run();
              }
            });
  }
}
