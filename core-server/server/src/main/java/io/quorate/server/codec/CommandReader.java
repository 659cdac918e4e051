package io.quorate.server.codec;

import io.quorate.data.Identity;
import io.quorate.data.internal.ErrorCode;
import io.quorate.server.base.ByteReader;
import io.quorate.server.statemachine.Command;
import io.quorate.server.statemachine.OperationFormat;
import java.util.List;

/**
 * Reads commands in the layout of {@link CommandCodec}. Commands in a row often have the same
 * identities, which are decoded once then.
 */
final class CommandReader {
  private static final int TARGET_BYTES_MIN = 32;

  private final ByteReader in;

  /** Of the last write, whose bytes are {@code [identitiesFrom, identitiesTo)}. */
  private List<Identity> identities = List.of();

  private int identitiesFrom;
  private int identitiesTo;

  CommandReader(byte[] payload) {
    in = new ByteReader(payload);
  }

  boolean hasNext() {
    return in.left() > 0;
  }

  Command next() {
    int layout = in.readByte();
    if (layout != CommandCodec.LAYOUT) {
      throw in.malformed(
          "layout " + CommandCodec.LAYOUT + " of a command expected, found " + layout);
    }
    return switch (Command.Kind.ofWireNumber(in.readByte())) {
      case OPEN_SESSION ->
          new Command.OpenSession(
              in.readInt(), in.readLong(), in.readBytes(), in.readLong(), in.readString());
      case ATTACH_SESSION ->
          new Command.AttachSession(
              in.readInt(),
              in.readLong(),
              in.readLong(),
              in.readLong(),
              in.readBytes(),
              in.readBoolean()
                  ? new Command.AttachSession.Promised(in.readLong(), in.readString())
                  : null);
      case CLOSE_SESSION -> new Command.CloseSession(in.readLong(), in.readLong());
      case EXPIRE_SESSION -> new Command.ExpireSession(in.readLong(), in.readLong());
      case WRITE -> readWrite();
      case REFUSED_WRITE ->
          new Command.RefusedWrite(
              in.readLong(),
              in.readLong(),
              in.readLong(),
              in.readLong(),
              ErrorCode.ofWireNumber(in.readInt()),
              in.readInt(),
              in.readLong(),
              in.readLong());
      case SWEEP -> new Command.Sweep(in.readList(TARGET_BYTES_MIN, CommandReader::readTarget));
      case RAISE_VERSION -> new Command.RaiseVersion(in.readInt());
      case CLOSE_ROOT -> new Command.CloseRoot();
    };
  }

  private Command readWrite() {
    return new Command.Write(
        in.readLong(),
        in.readLong(),
        in.readLong(),
        in.readLong(),
        readIdentities(),
        OperationFormat.readOperation(in),
        in.readBoolean(),
        in.readBoolean(),
        in.readLong());
  }

  private List<Identity> readIdentities() {
    if (identitiesTo == 0 || !in.skipCopyOf(identitiesFrom, identitiesTo)) {
      identitiesFrom = in.position();
      identities = List.copyOf(OperationFormat.readIdentities(in));
      identitiesTo = in.position();
    }
    return identities;
  }

  private static Command.Sweep.Target readTarget(ByteReader in) {
    return new Command.Sweep.Target(
        in.readString(), in.readLong(), in.readLong(), in.readInt(), in.readLong());
  }
}
