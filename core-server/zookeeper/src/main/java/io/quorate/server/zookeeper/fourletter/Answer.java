package io.quorate.server.zookeeper.fourletter;

import io.quorate.server.request.ServerView;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** The text for one connection, which is written in pages. */
interface Answer {
  /** Connections, sessions or paths per page. A page takes well below a millisecond. */
  int PAGE = 200;

  /** A page with paths ends after about so many characters, because a path can be long. */
  int PAGE_CHARS = 1 << 14;

  /** Appends the next page to the text. Returns whether there is another one. */
  boolean next(ServerView server, StringBuilder text);

  /** Writes the text of an answer with one page. */
  interface Page {
    void write(ServerView server, StringBuilder text);
  }

  /** Returns an answer with one page. */
  static Answer of(Page page) {
    return (server, text) -> {
      page.write(server, text);
      return false;
    };
  }

  /** Returns an answer with several parts. */
  static Answer inTurn(Answer... parts) {
    Deque<Answer> left = new ArrayDeque<>(List.of(parts));
    return (server, text) -> {
      if (!left.element().next(server, text)) {
        left.remove();
      }
      return !left.isEmpty();
    };
  }

  /** Returns an answer with a fixed text. */
  static Answer of(String fixed) {
    return of((server, text) -> text.append(fixed));
  }
}
