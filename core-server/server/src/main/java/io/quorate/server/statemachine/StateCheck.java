package io.quorate.server.statemachine;

import io.quorate.data.internal.ZnodePath;
import io.quorate.data.internal.Zxid;
import io.quorate.server.session.SessionImage;
import io.quorate.server.tree.FoundZnode;
import io.quorate.server.tree.ZnodeCursor;

/**
 * Decodes the parts of a loaded state that a server otherwise decodes only when a client asks for
 * them. A part that failed then would stop the server, and each other server that the client tries.
 */
public final class StateCheck {
  private StateCheck() {}

  /**
   * Verifies the stored answers and the history.
   *
   * @throws UnreadableStateException if one of them is invalid
   */
  public static void verify(StateMachine state) {
    verifyAnswers(state);
    verifyHistory(state);
  }

  /** The first half of {@link #verify(StateMachine)}. */
  public static void verifyAnswers(StateMachine state) {
    SessionImage session = state.sessions.imageAfter(0);
    for (; session != null; session = state.sessions.imageAfter(session.info().id())) {
      try {
        session.answers().forEach(OperationFormat::decodeAnswer);
      } catch (IllegalArgumentException e) {
        throw new UnreadableStateException(
            "an answer of the session " + Zxid.format(session.info().id()), e);
      }
    }
  }

  /** The second half of {@link #verify(StateMachine)}. */
  public static void verifyHistory(StateMachine state) {
    for (ZnodeCursor cursor = state.history.tree.cursor(); cursor.next(); ) {
      String path = cursor.path();
      try {
        verify(path, cursor.znode());
      } catch (IllegalArgumentException e) {
        throw new UnreadableStateException(
            "the history of /" + path.replaceFirst("^" + HistoryStore.TOP + "/?", ""), e);
      }
    }
  }

  private static void verify(String path, FoundZnode znode) {
    if (HistoryStore.isSummary(path)) {
      int length = znode.stat().dataLength();
      require(length == HistoryStore.Summary.BYTES, "a summary has " + length + " bytes");
    } else if (HistoryStore.isVersion(path)) {
      require(znode.hasData(), "a version has no data");
      long number = HistoryStore.Version.of("", znode).entry().number();
      require(
          path.equals(HistoryStore.versionOf(HistoryStore.valueOf(path), number)),
          "a version has the number " + number);
      require(
          znode.descendants() == (znode.hasChild(ZnodePath.name(HistoryStore.DATA)) ? 1 : 0),
          "a version has other children than its data");
    }
  }

  private static void require(boolean condition, String problem) {
    if (!condition) {
      throw new IllegalArgumentException(problem);
    }
  }
}
