package io.quorate.server.zookeeper.fourletter;

import io.quorate.server.request.ServerView;
import io.quorate.server.request.ServerView.ConnectionInfo;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Writes the answers to {@code wchs}, {@code wchc} and {@code wchp}. */
final class WatchTexts {
  /**
   * Limit for {@code wchp}, which copies its list at once because the watched paths change all the
   * time.
   */
  static final int WATCHERS_MAX = 10_000;

  private WatchTexts() {}

  static void summary(ServerView server, StringBuilder text) {
    text.append(server.watches().holderCount()).append(" connections watching ");
    text.append(server.watches().pathCount()).append(" paths\n");
    text.append("Total watches:").append(server.status().watches()).append('\n');
  }

  static Answer byPath() {
    ByPath listing = new ByPath(Groups.inLines(""));
    return Answer.inTurn(
        listing,
        Answer.of(
            (server, text) ->
                text.append(
                    listing.isCut() ? "(cut after " + WATCHERS_MAX + " watches)\n\n" : "\n")));
  }

  static Answer byConnection() {
    return Answer.inTurn(new ByConnection(Groups.inLines("")), Answer.of("\n"));
  }

  /** Lists the sessions that watch each path. */
  static final class ByPath implements Answer {
    private final Groups format;
    private @Nullable Iterator<Map.Entry<String, Set<Long>>> paths;
    private int listed;

    ByPath(Groups format) {
      this.format = format;
    }

    @Override
    public boolean next(ServerView server, StringBuilder text) {
      if (paths == null) {
        paths = server.watchers(WATCHERS_MAX).entrySet().iterator();
      }
      while (paths.hasNext() && text.length() <= PAGE_CHARS) {
        Map.Entry<String, Set<Long>> watched = paths.next();
        format.begin(watched.getKey(), text);
        watched.getValue().forEach(session -> format.add(session, text));
        listed += watched.getValue().size();
      }
      return paths.hasNext();
    }

    boolean isCut() {
      return listed >= WATCHERS_MAX;
    }
  }

  /** Lists the paths that each session watches. */
  static final class ByConnection implements Answer {
    private final Groups format;
    private long lastId = Long.MIN_VALUE;

    /** The remaining paths of this connection. */
    private Iterator<String> paths = List.<String>of().iterator();

    ByConnection(Groups format) {
      this.format = format;
    }

    @Override
    public boolean next(ServerView server, StringBuilder text) {
      for (int connections = 0; connections < PAGE && text.length() <= PAGE_CHARS; connections++) {
        if (!paths.hasNext() && !nextConnection(server, text)) {
          return false;
        }
        while (paths.hasNext() && text.length() <= PAGE_CHARS) {
          format.add(paths.next(), text);
        }
      }
      return true;
    }

    /** Begins with the next connection. Returns false if there is none. */
    private boolean nextConnection(ServerView server, StringBuilder text) {
      List<ConnectionInfo> next = server.connectionsAfter(lastId, 1);
      if (next.isEmpty()) {
        return false;
      }
      lastId = next.get(0).id();
      paths = new LinkedHashSet<>(server.watches().pathsOf(lastId)).iterator();
      if (paths.hasNext()) {
        format.begin(next.get(0).sessionId(), text);
      }
      return true;
    }
  }
}
