package io.quorate.server.zookeeper;

import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WatchKind;
import io.quorate.data.internal.ZnodePath;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.zookeeper.protocol.ZooKeeperReply;
import io.quorate.server.zookeeper.protocol.ZooKeeperRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Handles requests that read the tree and may set a watch. */
final class ReadRequests {
  /** The results of one multi that reads. ZooKeeper's clients accept 1 MiB by default. */
  private static final int RESULT_BYTES_MAX = 8 << 20;

  private final ZooKeeperSession session;
  private final WatchRequests watches;

  /** Whether the node has to keep its state for the reads of a multi. */
  private boolean needOneState;

  ReadRequests(ZooKeeperSession session, WatchRequests watches) {
    this.session = session;
    this.watches = watches;
  }

  boolean needOneState() {
    return needOneState;
  }

  void begin(Request request, ZooKeeperRequest.Read read) {
    String path = node(read.path());
    // Like in ZooKeeper, a watch on an empty path never fires, so it is not set.
    boolean watch = read.watch() && !read.path().isEmpty();
    switch (read.code()) {
      case GET_CHILDREN, GET_CHILDREN2 -> new Listing(request).children(path, watch);
      case GET_EPHEMERALS -> new Listing(request).ephemerals(read.path().strip());
      case SYNC -> session.sync(request);
      default -> read(request, op(read), watch ? WatchKind.DATA : null, session.answer(request));
    }
  }

  /** Returns an operation whose result has one page, or the first page of a listing. */
  private static ReadOp op(ZooKeeperRequest read) {
    String path = node(read.path());
    return switch (read.code()) {
      case EXISTS -> new ReadOp.Exists(path);
      case GET_DATA -> new ReadOp.Get(path);
      case GET_ACL -> new ReadOp.GetAcl(path);
      case GET_ALL_CHILDREN_NUMBER -> new ReadOp.SubtreeCount(path);
      default -> new ReadOp.Children(path, "", Integer.MAX_VALUE);
    };
  }

  /** Returns the path to read. Like in ZooKeeper, an empty path is the root. */
  private static String node(String path) {
    return path.isEmpty() ? ZnodePath.ROOT : path;
  }

  void read(
      Request request,
      ReadOp op,
      @Nullable WatchKind watched,
      Consumer<ServerMessage.Response> answered) {
    long watch =
        watched == null ? ZooKeeperSession.NO_WATCH : watches.held().ask(watched, op.path());
    session.ask(
        request,
        new ClientMessage.Read(session.nextXid(), op, watch, false),
        response -> {
          if (watched != null) {
            watches.held().answered(watch, !(response.result() instanceof OpResult.Failure));
          }
          answered.accept(response);
        });
  }

  /**
   * Reads all children or all ephemeral znodes, page by page. There is almost always one page.
   *
   * <p>The answer shows the children as of the first page, which also sets the watch. Events of
   * later changes are sent after the answer. The next request of the client waits.
   */
  private final class Listing {
    private final Request request;
    private final List<String> found = new ArrayList<>();

    /** The zxid of the answer. */
    private long zxid;

    Listing(Request request) {
      this.request = request;
      session.setBusy(true);
    }

    void children(String path, boolean watch) {
      boolean isFirst = found.isEmpty();
      read(
          request,
          new ReadOp.Children(path, isFirst ? "" : found.get(found.size() - 1), Integer.MAX_VALUE),
          watch && isFirst ? WatchKind.CHILDREN : null,
          response -> {
            if (isFirst) {
              zxid = response.zxid();
            }
            if (!(response.result() instanceof OpResult.ChildNames page)) {
              done(response.result());
              return;
            }
            found.addAll(page.names());
            session.gather(page.names());
            if (!page.more()) {
              done(new OpResult.ChildNames(found, false, page.stat()));
              return;
            }
            if (isFirst) {
              session.holdBack();
            }
            session.later(() -> children(path, watch));
          });
    }

    void ephemerals(String prefix) {
      String last = found.isEmpty() ? "" : found.get(found.size() - 1);
      read(
          request,
          new ReadOp.Ephemerals(prefix, last, Integer.MAX_VALUE),
          null,
          response -> {
            zxid = response.zxid();
            if (!(response.result() instanceof OpResult.Paths page)) {
              done(response.result());
              return;
            }
            found.addAll(page.paths());
            session.gather(page.paths());
            if (page.more()) {
              ephemerals(prefix);
            } else {
              done(new OpResult.Paths(found, false));
            }
          });
    }

    private void done(OpResult result) {
      session.setBusy(false);
      session.answerHeldBack(request, zxid, result);
    }
  }

  void together(Request request, ZooKeeperRequest.MultiRead multi) {
    new ReadsTogether(request, multi).begin();
  }

  /**
   * Reads several znodes at one zxid. If the zxid changes in between, it repeats the reads once,
   * from a view. Events of later changes then follow the answer. Without a view, the children after
   * the first page of a large listing can be newer.
   */
  private final class ReadsTogether {
    private final Request request;
    private final List<ZooKeeperRequest> ops;
    private final List<OpResult> results = new ArrayList<>();
    private long zxid;

    private boolean isRepeated;
    private int asked;
    private int answered;

    /** Why the whole multi fails; null if it does not. */
    private @Nullable ErrorCode failure;

    ReadsTogether(Request request, ZooKeeperRequest.MultiRead multi) {
      this.request = request.partOf(multi.ops().size());
      this.ops = multi.ops();
    }

    void begin() {
      session.setBusy(true);
      results.clear();
      asked = 0;
      answered = 0;
      zxid = 0;
      if (ops.isEmpty()) {
        session.takePlace(request, response -> reply(response.zxid()));
      }
      askNext();
    }

    private void askNext() {
      int end = Math.min(ops.size(), asked + ZooKeeperSession.PARTS_IN_FLIGHT_MAX);
      while (asked < end) {
        read(request, op(ops.get(asked++)), null, this::take);
      }
    }

    private void take(ServerMessage.Response response) {
      if (answered++ == 0) {
        zxid = response.zxid();
        if (isRepeated) {
          session.holdBack();
        }
      } else if (!isRepeated && response.zxid() != zxid) {
        zxid = -1;
      }
      if (accepts(response.result())) {
        results.add(response.result());
      }
      if (answered < asked) {
        return;
      }
      if (failure != null) {
        done(response);
      } else if (zxid < 0) {
        isRepeated = true;
        needOneState = true;
        begin();
      } else if (asked < ops.size()) {
        askNext();
      } else {
        complete(0, response);
      }
    }

    private boolean accepts(OpResult result) {
      if (failure != null) {
        return false;
      }
      if (isRepeated
          && result instanceof OpResult.Failure refusal
          && refusal.code() == ErrorCode.OVERLOADED) {
        failure = ErrorCode.OVERLOADED; // the view was revoked
      } else if (session.gather(result.bytes()) > RESULT_BYTES_MAX) {
        failure = ErrorCode.RESULT_TOO_LARGE;
      } else {
        return true;
      }
      // The node paces reads by their size in the present state, so the rest must not use the view.
      needOneState = false;
      return false;
    }

    /** Reads the remaining pages of the listings, beginning with the operation {@code from}. */
    private void complete(int from, ServerMessage.Response last) {
      for (int i = from; i < results.size(); i++) {
        if (results.get(i) instanceof OpResult.ChildNames names && names.more()) {
          int index = i;
          String lastName = names.names().get(names.names().size() - 1);
          ReadOp rest = new ReadOp.Children(node(ops.get(i).path()), lastName, Integer.MAX_VALUE);
          session.later(
              () ->
                  read(
                      request,
                      rest,
                      null,
                      next -> {
                        if (accepts(next.result())) {
                          results.set(index, joined(names, next.result()));
                          complete(index, next);
                        } else {
                          done(next);
                        }
                      }));
          return;
        }
      }
      done(last);
    }

    private OpResult joined(OpResult.ChildNames names, OpResult next) {
      if (!(next instanceof OpResult.ChildNames page)) {
        return next; // the znode was deleted meanwhile
      }
      List<String> all = new ArrayList<>(names.names());
      all.addAll(page.names());
      return new OpResult.ChildNames(all, page.more(), names.stat());
    }

    private void done(ServerMessage.Response last) {
      if (isRepeated) {
        needOneState = false;
        // The node closes the view at this message.
        session.takePlace(request, response -> session.answerHeldBack(() -> reply(zxid)));
      } else {
        reply(last.zxid());
      }
    }

    private void reply(long shownZxid) {
      session.setBusy(false);
      if (failure != null) {
        session.reply(request.xid(), shownZxid, Results.error(OpResult.Failure.of(failure)));
        return;
      }
      List<ZooKeeperReply.Result> replies = new ArrayList<>();
      for (int i = 0; i < results.size(); i++) {
        replies.add(Results.ofOperation(ops.get(i), results.get(i)));
      }
      session.reply(request.xid(), shownZxid, new ZooKeeperReply.Results(replies));
    }
  }
}
