package io.quorate.server.storage.file;

import io.quorate.server.base.Invariant;
import io.quorate.server.storage.StorageException;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Refuses all operations after the first failed one. The log and the snapshot thread share it. */
final class FailureLatch {
  /** An operation. */
  @FunctionalInterface
  interface Action {
    void run() throws IOException;
  }

  /** An operation with a result. */
  @FunctionalInterface
  interface Query<T> {
    @Nullable T run() throws IOException;
  }

  private final AtomicReference<@Nullable Throwable> first = new AtomicReference<>();

  void run(String what, Action action) {
    find(
        what,
        () -> {
          action.run();
          return null;
        });
  }

  <T> T get(String what, Query<T> query) {
    return Invariant.present(find(what, query), what);
  }

  /** Like {@link #get}, but the result may be null. */
  <T> @Nullable T find(String what, Query<T> query) {
    Throwable earlier = first.get();
    if (earlier != null) {
      throw new StorageException(
          what + " refused: storage failed before: " + earlier.getMessage(), earlier);
    }
    try {
      return query.run();
    } catch (IOException e) {
      first.compareAndSet(null, e);
      throw new StorageException(what + " failed: " + e, e);
    } catch (StorageException e) {
      first.compareAndSet(null, e);
      throw e;
    }
  }
}
