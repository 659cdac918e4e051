package io.quorate.server.status;

import io.quorate.data.internal.ServerStatus;
import io.quorate.server.statemachine.StateMachine;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * How far the members are with an upgrade of the state machine.
 *
 * @param inForce the version that the ensemble uses
 * @param known the newest version that each member knows, by its id; 0 if it has not answered
 */
public record UpgradeState(int inForce, SortedMap<Integer, Integer> known) {

  /** Judges the members that the leader names. Returns empty if no leader has answered. */
  public static Optional<UpgradeState> of(List<ServerStatus> statuses) {
    return statuses.stream().filter(HealthRules::leads).findFirst().map(it -> of(it, statuses));
  }

  private static UpgradeState of(ServerStatus leader, List<ServerStatus> statuses) {
    SortedMap<Integer, Integer> known = new TreeMap<>();
    known.put(leader.serverId(), 0);
    leader.peers().forEach(peer -> known.put(peer.serverId(), 0));
    statuses.forEach(status -> known.replace(status.serverId(), status.stateVersionMax()));
    return new UpgradeState(leader.stateVersion(), known);
  }

  /** Returns the newest version that any member knows. */
  public int newest() {
    return known.values().stream().reduce(inForce, Math::max);
  }

  /** Whether a member knows a version that is not in force. */
  public boolean isPending() {
    return newest() > inForce;
  }

  /** Returns the members that have not shown that they know the newest version. */
  public List<Integer> behind() {
    return below(newest());
  }

  /** Returns the members that have not answered. */
  public List<Integer> silent() {
    return below(StateMachine.FIRST_VERSION);
  }

  private List<Integer> below(int version) {
    return known.keySet().stream().filter(id -> known.getOrDefault(id, 0) < version).toList();
  }

  /** Describes a pending upgrade in one line that begins in lower case. */
  public String describe() {
    return "the upgrade from version %d to version %d of the state machine %s"
        .formatted(
            inForce,
            newest(),
            behind().isEmpty() ? "is not finalized" : "waits for the servers " + behind());
  }

  /** Returns the next step of a pending upgrade, in full sentences. */
  public String advice() {
    return behind().isEmpty()
        ? "Run 'quorate upgrade finalize' to allow the new operations. The previous build cannot"
            + " return after that."
        : "Start them with the new build. Then run 'quorate upgrade finalize'.";
  }
}
