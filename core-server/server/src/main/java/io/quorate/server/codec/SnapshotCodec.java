package io.quorate.server.codec;

import io.quorate.server.base.ByteWriter;
import io.quorate.server.base.Invariant;
import io.quorate.server.session.SessionImage;
import io.quorate.server.session.SessionInfo;
import io.quorate.server.statemachine.StateView;
import io.quorate.server.tree.TreeBuilder;
import io.quorate.server.tree.ZnodeCursor;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.NoSuchElementException;

/**
 * Writes a state as a sequence of blocks, which {@link SnapshotLoader} reads. The blocks contain
 * records without gaps. A record may continue in the next block.
 *
 * <pre>
 *   record: | kind: byte | n: int | body: n bytes |
 *
 *   HEADER 1   layout byte = 1, state machine version int, zxid long, log time long, digest long,
 *              number of znodes long, number of sessions int
 *   ZNODE 2    as in {@link TreeBuilder}
 *   SESSION 3  id, timeout millis: long each, secret hash bytes, client name string, attach zxid,
 *              last number, confirmed up to: long each, number of answers int
 *   ANSWER 4   zxid long, and a result as in {@code OperationFormat}
 *   END 5      nothing
 *   HISTORY 6  a znode of the history, as in {@link TreeBuilder}
 *
 *   snapshot: HEADER, ZNODE... (depth-first, names in order), HISTORY... (likewise),
 *             (SESSION, ANSWER...)... (by id), END
 * </pre>
 */
public final class SnapshotCodec {
  /** Length of all blocks except the last one, which may be shorter. */
  public static final int BLOCK_BYTES = 256 * 1024;

  static final int LAYOUT = 1;
  static final int HEADER = 1;
  static final int ZNODE = 2;
  static final int SESSION = 3;
  static final int ANSWER = 4;
  static final int END = 5;
  static final int HISTORY = 6;

  /** Length of the kind and the length of the body. */
  static final int PREFIX_BYTES = 5;

  /** Maximum length of a body. The limits of data, paths and multis keep all records below it. */
  static final int BODY_BYTES_MAX = 16 * 1024 * 1024;

  private SnapshotCodec() {}

  /** Returns the blocks of a view. They are created on demand, so the view must stay open. */
  public static Iterator<ByteBuffer> blocks(StateView view) {
    return new Blocks(view);
  }

  private static final class Blocks implements Iterator<ByteBuffer> {
    private final StateView view;
    private final ZnodeCursor znodes;
    private final ZnodeCursor history;
    private final ByteWriter out = new ByteWriter(0);
    private boolean znodesLeft = true;
    private boolean historyLeft;
    private long lastSession;
    private boolean ended;

    Blocks(StateView view) {
      this.view = view;
      this.znodes = view.tree().cursor();
      this.history = view.history().cursor();
      historyLeft = view.hasHistory();
      writeHeader();
    }

    @Override
    public boolean hasNext() {
      return !ended || out.length() > 0;
    }

    @Override
    public ByteBuffer next() {
      if (!hasNext()) {
        throw new NoSuchElementException("the snapshot has no more blocks");
      }
      while (!ended && out.length() < BLOCK_BYTES) {
        writeNext();
      }
      int end = Math.min(out.length(), BLOCK_BYTES);
      ByteBuffer block = ByteBuffer.wrap(out.toBytes(0, end));
      byte[] rest = out.toBytes(end, out.length());
      out.reset();
      out.putRaw(rest);
      return block;
    }

    private void writeNext() {
      znodesLeft = znodesLeft && znodes.next();
      if (znodesLeft) {
        writeZnode(ZNODE, znodes);
        return;
      }
      historyLeft = historyLeft && history.next();
      if (historyLeft) {
        writeZnode(HISTORY, history);
        return;
      }
      SessionImage session = view.sessions().imageAfter(lastSession);
      if (session != null) {
        writeSession(session);
        lastSession = session.info().id();
      } else {
        endRecord(beginRecord(END));
        ended = true;
      }
    }

    private void writeHeader() {
      int start = beginRecord(HEADER);
      out.putByte(LAYOUT).putInt(view.version());
      out.putLong(view.zxid()).putLong(view.logTimeMillis()).putLong(view.digest());
      out.putLong(view.tree().znodeCount()).putInt(view.sessions().count());
      endRecord(start);
    }

    private void writeZnode(int kind, ZnodeCursor cursor) {
      int start = beginRecord(kind);
      TreeBuilder.write(cursor, out);
      endRecord(start);
    }

    private void writeSession(SessionImage session) {
      SessionInfo info = session.info();
      int start = beginRecord(SESSION);
      out.putLong(info.id()).putLong(info.timeoutMillis());
      out.putBytes(info.secretHash()).putString(info.clientName());
      out.putLong(info.attachZxid()).putLong(info.lastNumber()).putLong(info.confirmedUpTo());
      out.putInt(session.answers().size());
      endRecord(start);
      for (byte[] answer : session.answers()) {
        int answerStart = beginRecord(ANSWER);
        out.putRaw(answer);
        endRecord(answerStart);
      }
    }

    private int beginRecord(int kind) {
      int start = out.length();
      out.putByte(kind).putInt(0);
      return start;
    }

    private void endRecord(int start) {
      int body = out.length() - start - PREFIX_BYTES;
      Invariant.check(body <= BODY_BYTES_MAX, "a snapshot record of %d bytes", body);
      out.setInt(start + 1, body);
    }
  }
}
