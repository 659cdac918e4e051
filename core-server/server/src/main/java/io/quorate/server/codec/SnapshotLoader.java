package io.quorate.server.codec;

import io.quorate.server.base.ByteReader;
import io.quorate.server.base.Invariant;
import io.quorate.server.session.SessionImage;
import io.quorate.server.session.SessionInfo;
import io.quorate.server.statemachine.StateBuilder;
import io.quorate.server.statemachine.StateCheck;
import io.quorate.server.statemachine.StateMachine;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Builds a state machine from the blocks of {@link SnapshotCodec}. Each loader reads one snapshot.
 * After an exception it cannot be used again. Any thread may use it.
 *
 * <p>Apart from the state, it keeps at most one unfinished record in memory.
 */
public final class SnapshotLoader {
  private final StateBuilder state;

  /** The beginning of a record that is not complete. */
  private byte[] pending = new byte[0];

  private @Nullable Header header;
  private long znodes;
  private int sessions;
  private boolean ended;

  /** The newest session, to which {@link #answersMissing} answers must be added. */
  private @Nullable SessionImage session;

  private int answersMissing;

  private record Header(
      int version, long zxid, long logTimeMillis, long digest, long znodes, int sessions) {}

  public SnapshotLoader() {
    this(StateMachine.VERSION);
  }

  /**
   * @param supportedVersion see {@link StateMachine#supporting}
   */
  public SnapshotLoader(int supportedVersion) {
    state = new StateBuilder(supportedVersion);
  }

  /**
   * Reads the remaining bytes of the next block.
   *
   * @throws IllegalArgumentException if they are invalid
   */
  public void accept(ByteBuffer block) {
    byte[] bytes = Arrays.copyOf(pending, pending.length + block.remaining());
    block.get(bytes, pending.length, block.remaining());
    int at = 0;
    while (bytes.length - at >= SnapshotCodec.PREFIX_BYTES) {
      ByteReader prefix = new ByteReader(bytes, at, bytes.length);
      int kind = prefix.readByte();
      int length = prefix.readInt();
      if (length < 0 || length > SnapshotCodec.BODY_BYTES_MAX) {
        throw prefix.malformed("a snapshot record of " + length + " bytes");
      }
      int body = at + SnapshotCodec.PREFIX_BYTES;
      if (length > bytes.length - body) {
        break;
      }
      ByteReader in = new ByteReader(bytes, body, body + length);
      take(kind, in, length);
      in.expectEnd();
      at = body + length;
    }
    if (ended && at < bytes.length) {
      throw new IllegalArgumentException("bytes after the end of the snapshot");
    }
    pending = Arrays.copyOfRange(bytes, at, bytes.length);
  }

  /**
   * Returns the state after the last block.
   *
   * @throws IllegalArgumentException if blocks are missing, the state does not match the header, or
   *     it fails the {@link StateCheck}
   */
  public StateMachine finish() {
    StateMachine loaded = finishUnchecked();
    StateCheck.verify(loaded);
    return loaded;
  }

  /** Like {@link #finish} without the {@link StateCheck}, for a state that is converted next. */
  public StateMachine finishUnchecked() {
    Header stated = header;
    if (!ended || stated == null) {
      throw new IllegalArgumentException("the snapshot ends before its end record");
    }
    StateMachine loaded = state.finish(stated.version, stated.zxid, stated.logTimeMillis);
    if (znodes != stated.znodes || znodes != loaded.znodeCount() || sessions != stated.sessions) {
      throw new IllegalArgumentException(
          "the header states %d znodes and %d sessions, found %d and %d"
              .formatted(stated.znodes, stated.sessions, znodes, sessions));
    }
    if (loaded.digest() != stated.digest) {
      throw new IllegalArgumentException(
          "the header states digest %x, the state has %x"
              .formatted(stated.digest, loaded.digest()));
    }
    return loaded;
  }

  private void take(int kind, ByteReader in, int length) {
    boolean first = header == null;
    if (ended || first != (kind == SnapshotCodec.HEADER)) {
      throw in.malformed("a snapshot record of kind " + kind + " out of place");
    }
    if ((kind == SnapshotCodec.ANSWER) != (answersMissing > 0)) {
      throw in.malformed(
          "a snapshot record of kind " + kind + " where " + answersMissing + " answers follow");
    }
    switch (kind) {
      case SnapshotCodec.HEADER:
        header = readHeader(in);
        break;
      case SnapshotCodec.ZNODE:
        if (sessions > 0) {
          throw in.malformed("a znode after the sessions");
        }
        state.tree().read(in);
        znodes++;
        break;
      case SnapshotCodec.HISTORY:
        state.history().read(in);
        break;
      case SnapshotCodec.SESSION:
        beginSession(in);
        break;
      case SnapshotCodec.ANSWER:
        Invariant.present(session, "an answer without a session").answers().add(in.readRaw(length));
        answersMissing--;
        endSession();
        break;
      case SnapshotCodec.END:
        ended = true;
        break;
      default:
        throw in.malformed("kind of a snapshot record expected, found " + kind);
    }
  }

  private static Header readHeader(ByteReader in) {
    int layout = in.readByte();
    if (layout != SnapshotCodec.LAYOUT) {
      throw in.malformed(
          "layout " + SnapshotCodec.LAYOUT + " of a snapshot expected, found " + layout);
    }
    return new Header(
        in.readInt(), in.readLong(), in.readLong(), in.readLong(), in.readLong(), in.readInt());
  }

  private void beginSession(ByteReader in) {
    SessionInfo info =
        new SessionInfo(
            in.readLong(),
            in.readLong(),
            in.readBytes(),
            in.readString(),
            in.readLong(),
            in.readLong(),
            in.readLong());
    answersMissing = in.readInt();
    if (answersMissing < 0) {
      throw in.malformed("a session with " + answersMissing + " answers");
    }
    session = new SessionImage(info, new ArrayList<>());
    sessions++;
    endSession();
  }

  /** Adds the session if it is complete. */
  private void endSession() {
    if (answersMissing == 0 && session != null) {
      state.addSession(session);
    }
  }
}
