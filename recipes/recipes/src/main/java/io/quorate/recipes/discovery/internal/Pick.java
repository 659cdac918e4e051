package io.quorate.recipes.discovery.internal;

import io.quorate.recipes.discovery.Instance;

/**
 * An open request to an instance. Report the outcome that you have observed, and then close it.
 * Thread-safe.
 */
public interface Pick extends AutoCloseable {
  Instance instance();

  /** Reports that the instance has answered. This ends its rest if the request was a trial. */
  void succeeded();

  /**
   * Reports that the request has failed. The instance is not picked for 5 to 10 s, and for up to a
   * minute if it fails again afterwards.
   */
  void failed();

  /**
   * Reports the HTTP status of the response. Three answers in a row with 502, 503 or 504 count as a
   * failure. Any other status is a success.
   */
  void answered(int status);

  /** Ends the request, so that a drain no longer waits for it. This reports no outcome. */
  @Override
  void close();
}
