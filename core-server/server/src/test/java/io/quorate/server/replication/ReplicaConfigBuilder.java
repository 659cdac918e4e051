package io.quorate.server.replication;

import java.time.Duration;

/** Builds a configuration with the defaults of production, but without a founding delay. */
public final class ReplicaConfigBuilder {
  private final int nodeId;
  private final Membership configured;
  private long heartbeatNanos = Duration.ofMillis(100).toNanos();
  private long electionMinNanos = Duration.ofSeconds(1).toNanos();
  private long electionMaxNanos = Duration.ofSeconds(2).toNanos();
  private boolean staysWhenRemoved;
  private long foundingDelayNanos;
  private ReplicaConfig.Limits limits =
      new ReplicaConfig.Limits(ReplicaConfig.Limits.TAIL_CACHE_BYTES);

  public ReplicaConfigBuilder(int nodeId, Membership configured) {
    this.nodeId = nodeId;
    this.configured = configured;
  }

  /** Sets the heartbeat and the range of the election timeout, in nanoseconds. */
  public ReplicaConfigBuilder withTimings(long heartbeat, long electionMin, long electionMax) {
    heartbeatNanos = heartbeat;
    electionMinNanos = electionMin;
    electionMaxNanos = electionMax;
    return this;
  }

  public ReplicaConfigBuilder withStayingWhenRemoved(boolean stays) {
    staysWhenRemoved = stays;
    return this;
  }

  public ReplicaConfigBuilder withFoundingDelay(long nanos) {
    foundingDelayNanos = nanos;
    return this;
  }

  public ReplicaConfigBuilder withLimits(ReplicaConfig.Limits newLimits) {
    limits = newLimits;
    return this;
  }

  public ReplicaConfig build() {
    return new ReplicaConfig(
        nodeId,
        configured,
        heartbeatNanos,
        electionMinNanos,
        electionMaxNanos,
        staysWhenRemoved,
        /* needsImport= */ false,
        foundingDelayNanos,
        /* restoreDelayNanos= */ 0,
        limits);
  }
}
