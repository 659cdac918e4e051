package io.quorate.recipes.config.internal.reader;

import io.quorate.client.QuorateException;
import io.quorate.recipes.UnreadableRecordException;
import io.quorate.recipes.config.internal.protocol.Key;
import io.quorate.recipes.config.internal.protocol.Use;
import io.quorate.recipes.config.internal.protocol.Verdict;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The user of the values of a {@link ConfigReader}. The calls come one after another, and must not
 * block. An exception or a failed future is a rejection. The reader cancels each future that it no
 * longer needs.
 */
public interface Application {
  /**
   * Checks values without putting them into effect.
   *
   * @param values the stored values with the changes of a candidate
   */
  CompletableFuture<Verdict> check(Values values);

  /**
   * Puts values into effect if they are valid. The next call does not wait for the result.
   *
   * <p>Stored values end the use of a candidate even if they are invalid. The application then
   * returns to its last valid stored values. It must never save a candidate for its next start.
   *
   * @param values the stored values, or a candidate that is checked or granted to this start
   * @return completes when the values are in effect or rejected
   */
  CompletableFuture<Verdict> apply(Values values);

  /** Returns whether the process has used no values yet, so that it can start with a candidate. */
  default boolean isStarting() {
    return false;
  }

  /** Returns whether the process has read a {@link Use#LIVE} key since it took the candidate. */
  default boolean hasUsed(Key key) {
    return true;
  }

  /**
   * Returns whether the process has started with an unstored candidate before this reader existed.
   */
  default boolean needsRestart() {
    return false;
  }

  /** Tells that the last values are still current as of a zxid. */
  default void unchanged(long zxid) {}

  /**
   * Tells that a znode cannot be read. Its last data stays.
   *
   * @param refusal null if it can be read again. {@code ClientClosedException} is the last call
   */
  default void refused(String path, @Nullable QuorateException refusal) {}

  /**
   * Tells that the process takes no part in a rollout, because it cannot read the order.
   *
   * @param problem null if no such rollout is left
   */
  default void missesRollout(@Nullable UnreadableRecordException problem) {}
}
