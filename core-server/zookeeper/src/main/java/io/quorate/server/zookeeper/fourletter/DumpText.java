package io.quorate.server.zookeeper.fourletter;

import io.quorate.data.internal.OpResult;
import io.quorate.server.request.ServerView;
import io.quorate.server.session.SessionInfo;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Writes the answer to {@code dump}: the sessions of the ensemble, their ephemeral znodes, and the
 * connections of this server.
 */
final class DumpText {

  private DumpText() {}

  static Answer dump() {
    return Answer.inTurn(
        Answer.of(
            (server, text) ->
                text.append("SessionTracker dump:\nGlobal Sessions(")
                    .append(server.status().sessions())
                    .append("):\n")),
        new Sessions(
            (session, text) ->
                text.append("0x%x\t%dms\n".formatted(session.id(), session.timeoutMillis()))),
        Answer.of(
            (server, text) ->
                text.append("ephemeral nodes dump:\nSessions with Ephemerals (")
                    .append(server.state().ephemeralOwners())
                    .append("):\n")),
        new Ephemerals(Groups.inLines(":")),
        Answer.of(
            (server, text) ->
                text.append("Connections dump:\nConnections Sets (1)/(")
                    .append(server.status().connections())
                    .append("):\n")),
        new ConnectionTexts(ConnectionTexts::dump));
  }

  /** Lists the sessions of the ensemble. */
  static final class Sessions implements Answer {
    private final BiConsumer<SessionInfo, StringBuilder> format;
    private long lastId;

    Sessions(BiConsumer<SessionInfo, StringBuilder> format) {
      this.format = format;
    }

    @Override
    public boolean next(ServerView server, StringBuilder text) {
      List<SessionInfo> page = server.state().sessions().infosAfter(lastId, PAGE);
      for (SessionInfo session : page) {
        lastId = session.id();
        format.accept(session, text);
      }
      return page.size() == PAGE;
    }
  }

  /** Lists the ephemeral znodes of each session. */
  static final class Ephemerals implements Answer {
    private final Groups format;
    private long lastId;

    /** The last written path of session {@link #lastId}; empty if the session is complete. */
    private String lastPath = "";

    Ephemerals(Groups format) {
      this.format = format;
    }

    @Override
    public boolean next(ServerView server, StringBuilder text) {
      if (!lastPath.isEmpty()) {
        paths(server, text);
        return true;
      }
      List<SessionInfo> page = server.state().sessions().infosAfter(lastId, PAGE);
      for (SessionInfo session : page) {
        lastId = session.id();
        if (!server.state().ephemeralsAfter(lastId, "", 1).paths().isEmpty()) {
          format.begin(lastId, text);
          paths(server, text);
          if (!lastPath.isEmpty() || text.length() > PAGE_CHARS) {
            return true;
          }
        }
      }
      return page.size() == PAGE;
    }

    private void paths(ServerView server, StringBuilder text) {
      OpResult.Paths page = server.state().ephemeralsAfter(lastId, lastPath, PAGE);
      for (String path : page.paths()) {
        format.add(path, text);
        if (text.length() > PAGE_CHARS) {
          lastPath = path;
          return;
        }
      }
      lastPath = page.more() ? page.paths().get(page.paths().size() - 1) : "";
    }
  }
}
