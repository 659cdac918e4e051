package io.quorate.server.session;

import io.quorate.server.base.OrderedPages.Cursor;
import io.quorate.server.base.OrderedPages.Page;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The sessions at one moment. Any thread may read it while the pin is open under which it was
 * taken. A {@link SessionTable} is a view of itself, which changes.
 */
public class SessionsView {
  final SessionPages pages;
  @Nullable Page<Session> root;
  int count;
  long digest;

  SessionsView(SessionPages pages, @Nullable Page<Session> root, int count, long digest) {
    this.pages = pages;
    this.root = root;
    this.count = count;
    this.digest = digest;
  }

  public final int count() {
    return count;
  }

  /** The session with that id; null if it is not open. */
  public final @Nullable SessionInfo info(long id) {
    Session session = find(id);
    return session == null ? null : session.info();
  }

  final @Nullable Session find(long id) {
    return pages.find(root, SessionPages.key(id), 0, Long.BYTES);
  }

  /** The sum of the hashes of all sessions. */
  public final long digest() {
    return digest;
  }

  /** Computes the digest from the contents of all sessions. */
  public final long digestAnew() {
    long sum = 0;
    for (Cursor<Session> cursor = pages.all(root); cursor.hasNext(); ) {
      sum += cursor.next().digestPartAnew();
    }
    return sum;
  }

  /** Returns up to {@code max} sessions with ids above {@code id}, in order. */
  public final List<SessionInfo> infosAfter(long id, int max) {
    List<SessionInfo> infos = new ArrayList<>();
    Cursor<Session> cursor = pages.after(root, SessionPages.key(id), 0, Long.BYTES);
    while (infos.size() < max && cursor.hasNext()) {
      infos.add(cursor.next().info());
    }
    return infos;
  }

  /** The session with the lowest id above {@code id}; null if there is none. */
  public final @Nullable SessionImage imageAfter(long id) {
    Cursor<Session> cursor = pages.after(root, SessionPages.key(id), 0, Long.BYTES);
    return cursor.hasNext() ? cursor.next().image() : null;
  }

  /** Returns all sessions in the order of their ids. */
  public final List<SessionInfo> all() {
    return infosAfter(0, Integer.MAX_VALUE);
  }
}
