package io.quorate.recipes.discovery;

import io.quorate.recipes.discovery.internal.Pick;

/** A request that {@link Endpoints} counts. */
final class OpenPick implements Pick {
  private final Endpoints endpoints;
  private final Instance instance;
  final Endpoints.Endpoint endpoint;

  /** Whether it tries an instance that has failed before. */
  final boolean isTry;

  // ---- guarded by endpoints
  boolean failed;
  boolean closed;

  OpenPick(Endpoints endpoints, Endpoints.Endpoint endpoint, boolean isTry) {
    this.endpoints = endpoints;
    this.endpoint = endpoint;
    this.instance = endpoint.instance();
    this.isTry = isTry;
  }

  @Override
  public Instance instance() {
    return instance;
  }

  @Override
  public void failed() {
    endpoints.failed(this, false);
  }

  @Override
  public void succeeded() {
    endpoints.succeeded(this);
  }

  @Override
  public void answered(int status) {
    if (status >= 502 && status <= 504) {
      endpoints.failed(this, true);
    } else {
      succeeded();
    }
  }

  @Override
  public void close() {
    endpoints.closed(this);
  }

  @Override
  public String toString() {
    return "Pick(" + instance.id() + ")";
  }
}
