package io.quorate.server.sim;

import io.quorate.data.CreateMode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WriteOp;
import io.quorate.data.internal.ZnodePath;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A hand-written lock: an ephemeral sequential znode, a watch on the predecessor, and writes
 * guarded by the znode's czxid. It holds the lock only until its client's safe deadline.
 */
final class LockUser {
  private static final int CHILDREN_MAX = 1_000;

  private final Simulation simulation;
  private final SimClient client;
  private final Workload workload;
  private final Xoshiro256 random;
  private boolean asking;
  private @Nullable String path;
  private long token;
  private boolean holding;
  private int writesLeft;

  LockUser(Simulation simulation, SimClient client, Workload workload, Xoshiro256 random) {
    this.simulation = simulation;
    this.client = client;
    this.workload = workload;
    this.random = random;
  }

  /** Whether this client believes that it holds the lock. */
  boolean holds() {
    return holding && client.isSafe();
  }

  long token() {
    return token;
  }

  void sessionLost() {
    released();
  }

  void released() {
    asking = false;
    path = null;
    holding = false;
  }

  /** Starts to compete for the lock, unless it is already competing. */
  void want() {
    if (asking || client.liveSession() == 0) {
      return;
    }
    asking = true;
    ClientCall call =
        workload.write(
            new WriteOp.Create(
                Workload.LOCK + "/n-", workload.tag(), CreateMode.EPHEMERAL_SEQUENTIAL));
    call.then =
        () -> {
          if (call.session != client.liveSession()) {
            return;
          }
          if (asking && call.result instanceof OpResult.Created created) {
            path = created.path();
            token = created.stat().czxid();
            readQueue();
          } else {
            asking = false;
          }
        };
    client.submit(call);
  }

  private void readQueue() {
    String own = path;
    if (own == null) {
      return;
    }
    ClientCall call =
        workload.read(new ReadOp.Children(Workload.LOCK, "", CHILDREN_MAX), false, false);
    call.then =
        () -> {
          if (own.equals(path) && call.result instanceof OpResult.ChildNames children) {
            monitor(own, children.names());
          } else if (own.equals(path)) {
            again();
          }
        };
    client.submit(call);
  }

  private void again() {
    simulation.scheduler().after(50 * SimConfig.MILLI, this::readQueue);
  }

  private void monitor(String own, List<String> names) {
    int index = names.indexOf(ZnodePath.name(own));
    if (index < 0) {
      released();
    } else if (index == 0) {
      hold();
    } else {
      ClientCall call =
          workload.read(new ReadOp.Exists(Workload.LOCK + "/" + names.get(index - 1)), false, true);
      call.then =
          () -> {
            SimClient.Watch watch = client.left(call);
            if (!own.equals(path)) {
              return;
            }
            if (watch != null
                && call.result instanceof OpResult.Existence existence
                && existence.stat() != null) {
              watch.then = this::readQueue;
            } else {
              again();
            }
          };
      client.submit(call);
    }
  }

  private void hold() {
    if (holding || !client.isSafe()) {
      if (!holding) {
        again();
      }
      return;
    }
    holding = true;
    simulation.scheduler().coverage().hit(CoveragePoint.LOCK_HELD);
    simulation.lockTaken(client);
    writesLeft = random.below(4);
    write();
  }

  private void write() {
    String own = path;
    if (own == null) {
      return;
    }
    if (writesLeft-- <= 0) {
      ClientCall call = workload.write(new WriteOp.Delete(own, WriteOp.ANY_VERSION));
      released();
      client.submit(call);
      if (random.chance(1, 3)) {
        client.submit(guarded(own)); // stale: must be refused
      }
      return;
    }
    ClientCall call = guarded(own);
    call.then =
        () -> {
          if (own.equals(path)) {
            simulation
                .scheduler()
                .after(
                    random.around(300 * SimConfig.MILLI),
                    () -> {
                      if (own.equals(path)) {
                        write();
                      }
                    });
          }
        };
    client.submit(call);
  }

  /** Returns a write to the store that succeeds only while the given lock znode exists. */
  private ClientCall guarded(String own) {
    return workload.write(
        new WriteOp.Multi(
            List.of(
                new WriteOp.CheckCzxid(own, token),
                new WriteOp.SetData(Workload.STORE, workload.tag(), WriteOp.ANY_VERSION))));
  }
}
