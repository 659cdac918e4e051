package io.quorate.server.zookeeper.fourletter;

import io.quorate.server.request.ServerView;
import io.quorate.server.request.ServerView.ConnectionInfo;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Writes the answers to {@code wchs}, {@code wchc} and {@code wchp}. */
final class WatchTexts {
  /** Limit for {@code wchp}, which has one page because the watched paths change all the time. */
  static final int WATCHERS_MAX = 10_000;

  private static final int PATHS_PER_PAGE = 2_000;

  private WatchTexts() {}

  static void summary(ServerView server, StringBuilder text) {
    text.append(server.watches().holderCount()).append(" connections watching ");
    text.append(server.watches().pathCount()).append(" paths\n");
    text.append("Total watches:").append(server.status().watches()).append('\n');
  }

  static void byPath(ServerView server, StringBuilder text) {
    int left = WATCHERS_MAX;
    for (Map.Entry<String, Set<Long>> watched : server.watchers(WATCHERS_MAX).entrySet()) {
      text.append(watched.getKey()).append('\n');
      for (long session : watched.getValue()) {
        text.append("\t0x").append(Long.toHexString(session)).append('\n');
        left--;
      }
    }
    if (left <= 0) {
      text.append("(cut after ").append(WATCHERS_MAX).append(" watches)\n");
    }
    text.append('\n');
  }

  /** The answer to {@code wchc}. */
  static final class ByConnection implements Answer {
    private long lastId = Long.MIN_VALUE;

    /** The remaining paths of this connection. */
    private Iterator<String> paths = List.<String>of().iterator();

    @Override
    public boolean next(ServerView server, StringBuilder text) {
      int left = PATHS_PER_PAGE;
      for (int connections = 0; connections < PAGE && left > 0; connections++) {
        if (!paths.hasNext() && !nextConnection(server, text)) {
          text.append('\n');
          return false;
        }
        for (; left > 0 && paths.hasNext(); left--) {
          text.append('\t').append(paths.next()).append('\n');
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
      paths = new LinkedHashSet<>(server.watches().pathsOf(lastId, Integer.MAX_VALUE)).iterator();
      if (paths.hasNext()) {
        text.append("0x").append(Long.toHexString(next.get(0).sessionId())).append('\n');
      }
      return true;
    }
  }
}
