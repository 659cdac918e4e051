package io.quorate.client;

import io.quorate.client.dispatch.SerialExecutor;
import io.quorate.client.internal.ClientSpi;
import io.quorate.client.session.SessionOutput.WatchNotice;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.WatchEvent;
import io.quorate.data.internal.ZnodePath;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The listener of a watch, and the handle of a persistent watch. */
final class WatchTarget implements Watch {
  private static final Logger LOG = LoggerFactory.getLogger(WatchTarget.class);

  /** Calls the listener. */
  final SerialExecutor executor;

  private final Paths paths;
  private final String path;
  private final WatchListener listener;
  private final Runnable unwatch;
  private final CompletableFuture<Void> registered;

  // Guarded by this object's monitor.
  private Consumer<QuorateException> endAction = why -> {};
  private @Nullable QuorateException end;

  private volatile boolean closed;

  /**
   * @param path the path that the caller gave
   * @param unwatch removes the watch
   */
  WatchTarget(
      SerialExecutor executor,
      Paths paths,
      String path,
      WatchListener listener,
      CompletableFuture<Void> registered,
      Runnable unwatch) {
    this.executor = executor;
    this.paths = paths;
    this.path = path;
    this.listener = listener;
    this.registered = registered;
    this.unwatch = unwatch;
  }

  /** Runs on the I/O thread as soon as an event has arrived. */
  void announceEvent() {
    if (listener instanceof ClientSpi.EarlyListener early) {
      early.onArrival();
    }
  }

  /** Passes a notice to the listener. Runs on the executor. */
  void tell(WatchNotice notice) {
    if (closed) {
      return;
    }
    WatchEvent event = notice.event();
    OpResult.Failure refusal = notice.refusal();
    if (refusal != null) {
      ended(Failures.of("watch " + path, path, refusal));
    } else if (event != null) {
      listener.onEvent(outside(event));
    } else {
      listener.onEvent(new ZnodeEvent(ZnodeEvent.Type.RESYNC, path, 0));
    }
  }

  private ZnodeEvent outside(WatchEvent event) {
    OpResult.Data data = event.znode();
    String changed = paths.outside(event.path());
    // The siblings of the namespace are outside of it.
    boolean isNamespace =
        event.type() == WatchEvent.Type.NODE_DELETED && changed.equals(ZnodePath.ROOT);
    return new ZnodeEvent(
        type(event.type()),
        changed,
        event.zxid(),
        data == null ? null : Converters.znode(data, event.zxid()),
        isNamespace ? null : event.names());
  }

  private void ended(QuorateException why) {
    Consumer<QuorateException> action;
    synchronized (this) {
      if (end != null) {
        return;
      }
      end = why;
      action = endAction;
    }
    LOG.warn("The watch on {} has ended, because no server accepts it.", path, why);
    action.accept(why);
  }

  private static ZnodeEvent.Type type(WatchEvent.Type type) {
    return switch (type) {
      case NODE_CREATED -> ZnodeEvent.Type.CREATED;
      case NODE_DELETED -> ZnodeEvent.Type.DELETED;
      case NODE_DATA_CHANGED -> ZnodeEvent.Type.DATA_CHANGED;
      case NODE_CHILDREN_CHANGED -> ZnodeEvent.Type.CHILDREN_CHANGED;
    };
  }

  @Override
  public CompletableFuture<Void> awaitAsync() {
    return registered;
  }

  /** Runs the second action even if the first one throws an exception. */
  private static void both(Runnable first, Runnable second) {
    try {
      first.run();
    } finally {
      second.run();
    }
  }

  @Override
  public Watch onEnd(Consumer<QuorateException> action) {
    QuorateException over;
    synchronized (this) {
      over = end;
      Consumer<QuorateException> before = endAction;
      endAction = why -> both(() -> before.accept(why), () -> action.accept(why));
    }
    if (over != null && !closed) {
      action.accept(over);
    }
    return this;
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      unwatch.run();
    }
  }

  @Override
  public String toString() {
    return "listener of the watch of " + path;
  }
}
