package io.quorate.server.sim;

import io.quorate.server.codec.CommandCodec;
import io.quorate.server.codec.PeerMessageCodec;
import io.quorate.server.replication.Message;
import io.quorate.server.statemachine.Command;
import java.util.function.LongConsumer;

/** Finds the sessions that a follower reports as alive in a message to its leader. */
final class SessionRenewals {
  private SessionRenewals() {}

  /**
   * Passes each session to {@code heard}.
   *
   * @param epoch the receiver's epoch. The leader ignores messages from earlier epochs, which can
   *     arrive after a partition.
   */
  static void in(byte[] body, long epoch, LongConsumer heard) {
    Message message = PeerMessageCodec.decode(body);
    if (message instanceof Message.ConfirmRequest request && request.epoch() == epoch) {
      request.sessionIds().forEach(heard::accept);
    } else if (message instanceof Message.Forward forward) {
      for (Command command : CommandCodec.decode(forward.commands())) {
        if (command instanceof Command.Write write) {
          heard.accept(write.sessionId());
        } else if (command instanceof Command.RefusedWrite refused) {
          heard.accept(refused.sessionId());
        } else if (command instanceof Command.AttachSession attach) {
          heard.accept(attach.sessionId());
        }
      }
    }
  }
}
