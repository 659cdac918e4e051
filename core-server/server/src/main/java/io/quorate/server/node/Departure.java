package io.quorate.server.node;

import io.quorate.server.replication.Input;
import io.quorate.server.replication.Replica;
import io.quorate.server.replication.ReplicaStatus;
import io.quorate.server.request.RequestAdmission;
import io.quorate.server.serving.ServerState;

/**
 * Prepares a planned stop: the leader hands over, and then the clients move to other servers.
 *
 * <p>No step waits for a quorum that cannot exist. A peer that hangs can still delay a step, so the
 * caller limits the total time.
 */
final class Departure {
  private enum Stage {
    NOT_BEGUN,
    /** Waits until another server leads. The clients stay connected meanwhile. */
    HANDING_OVER,
    /** Answers the accepted requests, and closes each connection after its last answer. */
    MOVING_CLIENTS,
    DONE
  }

  private final Replica replica;
  private final ReplicaDriver driver;
  private final ServerState server;
  private final RequestAdmission requests;
  private Stage stage = Stage.NOT_BEGUN;

  Departure(Replica replica, ReplicaDriver driver, ServerState server, RequestAdmission requests) {
    this.replica = replica;
    this.driver = driver;
    this.server = server;
    this.requests = requests;
  }

  void begin() {
    if (stage != Stage.NOT_BEGUN) {
      return;
    }
    server.leave();
    stage = Stage.MOVING_CLIENTS;
    if (othersAreAQuorum()) {
      if (leads()) {
        stage = Stage.HANDING_OVER;
      }
      driver.step(new Input.HandOver());
    }
  }

  /** Called in each turn. */
  void advance() {
    if (stage == Stage.HANDING_OVER && ((server.serves() && !leads()) || !othersAreAQuorum())) {
      stage = Stage.MOVING_CLIENTS;
    }
    // A server that does not serve has no answers to wait for.
    if (stage == Stage.MOVING_CLIENTS && (requests.moveClients() || !server.serves())) {
      stage = Stage.DONE;
    }
  }

  boolean isDone() {
    return stage == Stage.DONE;
  }

  private boolean leads() {
    return server.role().role() == ReplicaStatus.Role.LEADER && server.role().serving();
  }

  private boolean othersAreAQuorum() {
    long voters = replica.peers().stream().filter(peer -> peer.linkUp() && peer.counts()).count();
    return voters >= replica.membership().majority();
  }
}
