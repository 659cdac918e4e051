package io.quorate.server.sim;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorate.data.CreateMode;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.WriteOp;
import io.quorate.server.members.FinalizeRequest;
import io.quorate.server.statemachine.ApplyResult;
import io.quorate.server.statemachine.Command;
import io.quorate.server.statemachine.NextBuild;
import io.quorate.server.statemachine.StateMachine;
import java.util.stream.IntStream;

/**
 * Upgrades the servers to the {@link NextBuild}, tries its new operation, and finalizes at a random
 * time. The version must rise only on request, or before the first session of a new ensemble. Until
 * then, servers also return to this build, and the new operation must stay out of the log.
 */
final class OnlyOperatorsFinalize extends Checker {
  private static final int ID = SimConfig.CLIENT_ID_BASE + 97;
  private static final int STEPS = 8;

  private final Simulation simulation;
  private final Xoshiro256 random;
  private final boolean isFoundedByNextBuild;

  /** Otherwise, at least this voter founds the ensemble with this build. */
  private final int oldFounder;

  private boolean hasBegun;
  private boolean hasAsked;
  private boolean hasSessions;
  private int inForce = StateMachine.FIRST_VERSION;

  OnlyOperatorsFinalize(Simulation simulation, SimConfig config) {
    super("R37");
    this.simulation = simulation;
    random = simulation.scheduler().random("upgrades");
    isFoundedByNextBuild = config.faults().upgrade() && random.chance(1, 4);
    oldFounder =
        IntStream.iterate(1, id -> id + 1).filter(config::isVoter).findFirst().orElseThrow();
  }

  /**
   * Decides whether a server starts with the next build.
   *
   * @param had whether it had that build before
   * @param wants a random choice
   */
  boolean startsUpgraded(int server, boolean had, boolean wants) {
    if (isFoundedByNextBuild || (hasAsked && had)) {
      return true;
    }
    if (had && !wants) {
      simulation.scheduler().coverage().hit(CoveragePoint.ROLLED_BACK);
    }
    return wants && (hasBegun || server != oldFounder);
  }

  /** Spreads the steps of the operator over the phase with faults. */
  void begin(long nanos) {
    hasBegun = true;
    int firstRequest = random.below(STEPS / 2);
    for (int step = 0; step < STEPS; step++) {
      boolean finalizes = step >= firstRequest && random.chance(2, 3);
      // ExactlyOnce tells creates apart by their data.
      byte[] version = ("0".repeat(step) + NextBuild.VERSION).getBytes(US_ASCII);
      WriteOp request = new WriteOp.Create(FinalizeRequest.PATH, version, CreateMode.EPHEMERAL);
      simulation.scheduler().after(step * nanos / STEPS, () -> send(finalizes, request));
    }
  }

  private void send(boolean finalizes, WriteOp request) {
    Machine server = simulation.machines().get(random.below(simulation.machines().size()));
    // This build would take the imaginary operation for one that it knows.
    boolean knowsIt =
        server.node() != null
            && server.node().status().more().stateVersionMax() == NextBuild.VERSION;
    if (finalizes || knowsIt) {
      hasAsked |= finalizes;
      new OneWrite(simulation, ID, server.id())
          .write(finalizes ? request : NextBuild.NEW_OPERATION);
    }
  }

  @Override
  void committed(int leader, long zxid, Command command, ApplyResult result) {
    if (command instanceof Command.RaiseVersion raise) {
      boolean founds =
          !hasSessions && (raise.version() == StateMachine.VERSION || isFoundedByNextBuild);
      require(hasAsked || founds, leader, "nobody has asked for %s", raise);
      if (raise.version() == NextBuild.VERSION) {
        simulation.scheduler().coverage().hit(CoveragePoint.VERSION_RAISED);
      }
      inForce = Math.max(inForce, raise.version());
    } else if (command instanceof Command.OpenSession) {
      hasSessions = true;
    } else if (command instanceof Command.RefusedWrite write
        && write.code() == ErrorCode.UNIMPLEMENTED) {
      simulation.scheduler().coverage().hit(CoveragePoint.NEW_OPERATION_REFUSED);
    } else if (command instanceof Command.Write write) {
      WriteOp op = write.op();
      require(
          NextBuild.VERSIONS.needed().applyAsInt(op) <= inForce,
          leader,
          "the log has %s, but version %d is in force",
          op,
          inForce);
    }
  }
}
