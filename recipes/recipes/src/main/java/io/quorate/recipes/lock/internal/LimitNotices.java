package io.quorate.recipes.lock.internal;

import io.quorate.client.QuorateClient;
import java.util.LinkedHashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs once for each client that a stored limit differs from the one in the code. Thread-safe. */
public final class LimitNotices {
  private static final Logger LOG = LoggerFactory.getLogger(LimitNotices.class);

  /** Above this number, the oldest notice is forgotten and may be logged again. */
  private static final int REMEMBERED_MAX = 1000;

  private record Notice(String path, int declared, int stored) {}

  private final Set<Notice> logged = new LinkedHashSet<>();

  private LimitNotices() {}

  public static LimitNotices of(QuorateClient client) {
    return client.spi().shared(LimitNotices.class, LimitNotices::new);
  }

  public void compare(String path, int declared, int stored) {
    if (declared != stored && isNew(new Notice(path, declared, stored))) {
      LOG.info(
          "Semaphore {} uses its stored limit {} instead of {}. Call setLimit to change the stored"
              + " limit.",
          path,
          stored,
          declared);
    }
  }

  private synchronized boolean isNew(Notice notice) {
    if (logged.size() > REMEMBERED_MAX) {
      logged.remove(logged.iterator().next());
    }
    return logged.add(notice);
  }
}
