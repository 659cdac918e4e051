package io.quorate.server;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.server.base.FaultHandler;
import io.quorate.server.base.NodeClock;
import io.quorate.server.node.RealClock;
import io.quorate.server.statemachine.StateVersions;
import io.quorate.server.status.NodeObserver;
import io.quorate.server.storage.Disk;
import java.util.function.UnaryOperator;

/**
 * Objects that the program gives to a server, in addition to the configuration.
 *
 * @param faults told when the server cannot continue: ends the process, or lets a test know
 * @param meters registry for all metrics
 * @param observer told what the node does
 * @param disk wraps the disk of the data directory in tests; otherwise the identity
 * @param clock for timeouts, the end of sessions and the time in the log; {@link RealClock} except
 *     in tests. Sockets and disk always use the real clock
 * @param needsAdminPort whether the start fails if the admin port cannot be opened
 * @param versions those of this build, except in tests of upgrades
 */
public record ServerOptions(
    FaultHandler faults,
    MeterRegistry meters,
    NodeObserver observer,
    UnaryOperator<Disk> disk,
    NodeClock clock,
    boolean needsAdminPort,
    StateVersions versions) {
  /** Creates options with the versions of this build. */
  public ServerOptions(
      FaultHandler faults,
      MeterRegistry meters,
      NodeObserver observer,
      UnaryOperator<Disk> disk,
      NodeClock clock,
      boolean needsAdminPort) {
    this(faults, meters, observer, disk, clock, needsAdminPort, StateVersions.OF_THIS_BUILD);
  }

  /** Returns the options for production. */
  public static ServerOptions of(FaultHandler faults, MeterRegistry meters) {
    return new ServerOptions(
        faults, meters, new NodeObserver() {}, UnaryOperator.identity(), new RealClock(), true);
  }

  /** Returns a copy with another {@code needsAdminPort}. */
  public ServerOptions withNeedOfAdminPort(boolean needed) {
    return new ServerOptions(faults, meters, observer, disk, clock, needed, versions);
  }
}
