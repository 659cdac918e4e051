package io.quorate.server.codec;

import io.quorate.protocol.Framing;
import io.quorate.server.base.ByteWriter;
import io.quorate.server.statemachine.Command;
import io.quorate.server.statemachine.OperationFormat;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes commands for the log. The payload of an entry is a sequence of them. The layout is that
 * of {@link ByteWriter}: numbers are big-endian, and strings and bytes begin with an int length.
 *
 * <pre>
 *   0         1      2
 *   | layout  | kind | fields                                                       |
 *   |  = 1    |   1  | OpenSession    origin int, tag long, secretHash bytes,       |
 *   |         |      |                timeoutMillis long, clientName string         |
 *   |         |   2  | AttachSession  origin int, tag long, session long,           |
 *   |         |      |                attachZxid long, secretHash bytes,            |
 *   |         |      |                promised: byte; if it is 1, also             |
 *   |         |      |                timeoutMillis long, clientName string        |
 *   |         |   3  | CloseSession   session long, attachZxid long                 |
 *   |         |   4  | ExpireSession  session long, attachZxid long                 |
 *   |         |   5  | Write          session, attachZxid, number, confirmedUpTo:   |
 *   |         |      |                long each, identities, operation,             |
 *   |         |      |                keepsAnswer, enforcesQuotas: byte each,      |
 *   |         |      |                memoryCeiling long                           |
 *   |         |   6  | RefusedWrite   the same four, code int, opIndex int,         |
 *   |         |      |                expected long, found long                    |
 *   |         |   7  | Sweep          n int, then n times path string, czxid long,  |
 *   |         |      |                mzxid long, cversion int, due time long       |
 *   |         |   8  | RaiseVersion   version int                                   |
 *   |         |   9  | CloseRoot                                                    |
 *
 *   identities and operation: see {@link OperationFormat}
 * </pre>
 *
 * <p>Every command has exactly one encoding.
 */
public final class CommandCodec {
  /** Maximum length of an entry's payload. Every request of a client fits. */
  public static final int BYTES_MAX = Framing.BODY_BYTES_MAX;

  /** Enough for a write with 100 bytes of data. */
  private static final int USUAL_BYTES = 256;

  /** The first byte. A new layout needs a new number, so that old logs stay readable. */
  static final int LAYOUT = 1;

  private CommandCodec() {}

  public static byte[] encode(Command command) {

    ByteWriter out =
        new ByteWriter(USUAL_BYTES).putByte(LAYOUT).putByte(command.kind().wireNumber());
    if (command instanceof Command.OpenSession open) {
      out.putInt(open.origin()).putLong(open.tag()).putBytes(open.secretHash());
      out.putLong(open.timeoutMillis()).putString(open.clientName());
    } else if (command instanceof Command.AttachSession attach) {
      out.putInt(attach.origin()).putLongs(attach.tag(), attach.sessionId(), attach.attachZxid());
      Command.AttachSession.Promised promised = attach.promised();
      out.putBytes(attach.secretHash()).putBoolean(promised != null);
      if (promised != null) {
        out.putLong(promised.timeoutMillis()).putString(promised.clientName());
      }
    } else if (command instanceof Command.CloseSession close) {
      out.putLongs(close.sessionId(), close.attachZxid());
    } else if (command instanceof Command.ExpireSession expire) {
      out.putLongs(expire.sessionId(), expire.attachZxid());
    } else if (command instanceof Command.Write write) {
      out.putLongs(write.sessionId(), write.attachZxid(), write.number(), write.confirmedUpTo());
      OperationFormat.put(OperationFormat.putIdentities(out, write.identities()), write.op());
      out.putBoolean(write.keepsAnswer()).putBoolean(write.enforcesQuotas());
      out.putLong(write.memoryCeiling());
    } else if (command instanceof Command.Sweep sweep) {
      out.putList(
          sweep.targets(),
          target -> {
            out.putString(target.path()).putLongs(target.czxid(), target.mzxid());
            out.putInt(target.cversion()).putLong(target.dueMillis());
          });
    } else if (command instanceof Command.RefusedWrite write) {
      out.putLongs(write.sessionId(), write.attachZxid(), write.number(), write.confirmedUpTo());
      out.putInt(write.code().wireNumber()).putInt(write.opIndex());
      out.putLongs(write.expected(), write.found());
    } else if (command instanceof Command.RaiseVersion raise) {
      out.putInt(raise.version());
    }
    return out.toBytes();
  }

  /**
   * Decodes the payload of an entry.
   *
   * @throws IllegalArgumentException if the bytes are invalid
   */
  public static List<Command> decode(byte[] payload) {
    List<Command> commands = new ArrayList<>();
    CommandReader in = new CommandReader(payload);
    do {
      commands.add(in.next());
    } while (in.hasNext());
    return commands;
  }
}
