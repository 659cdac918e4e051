package io.quorate.recipes.discovery;

/**
 * An instance that was picked for a request. Close it after the request. Thread-safe.
 *
 * <pre>{@code
 * try (Pick pick = discovery.pick()) {
 *   try {
 *     call(pick.instance().uri());
 *   } catch (IOException e) {
 *     pick.failed();
 *     throw e;
 *   }
 * }
 * }</pre>
 */
public final class Pick implements AutoCloseable {
  private final Endpoints endpoints;
  private final Instance instance;
  final Endpoints.Endpoint endpoint;

  /** Whether it tries an instance that has failed before. */
  final boolean isTry;

  // ---- guarded by endpoints
  boolean failed;
  boolean closed;

  Pick(Endpoints endpoints, Endpoints.Endpoint endpoint, boolean isTry) {
    this.endpoints = endpoints;
    this.endpoint = endpoint;
    this.instance = endpoint.instance();
    this.isTry = isTry;
  }

  /** {@return the instance to send the request to} */
  public Instance instance() {
    return instance;
  }

  /**
   * Reports that the request has failed. The instance is not picked for 5 to 10 s, and for up to a
   * minute if it fails again afterwards. Does not close the pick.
   */
  public void failed() {
    endpoints.failed(this, false);
  }

  /**
   * Reports the HTTP status of the response. If an instance answers 502, 503 or 504 three times in
   * a row, it is avoided as after {@link #failed}. Does not close the pick.
   *
   * @param status the status code
   * @return whether the status counts against the instance
   */
  public boolean answered(int status) {
    boolean isRefusal = status >= 502 && status <= 504;
    if (isRefusal) {
      endpoints.failed(this, true);
    } else {
      endpoints.succeeded(this);
    }
    return isRefusal;
  }

  /** Ends the request, with success unless {@link #failed} was called. */
  @Override
  public void close() {
    endpoints.closed(this);
  }

  @Override
  public String toString() {
    return "Pick(" + instance.id() + ")";
  }
}
