package io.quorate.server.node;

import io.quorate.server.divergence.Divergence;

/**
 * The node stopped because its state differs from that of the other servers. A new node on the same
 * storage must rebuild it, with the {@link #divergence}.
 */
public final class DivergedException extends RuntimeException {
  private final transient Divergence divergence;

  public DivergedException(Divergence divergence) {
    super(divergence.describe());
    this.divergence = divergence;
  }

  public Divergence divergence() {
    return divergence;
  }
}
