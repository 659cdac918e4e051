package io.quorate.recipes.docs;

import io.quorate.Quorate;
import io.quorate.client.Watch;
import java.util.concurrent.CompletableFuture;

/** The handle: a barrier that holds processes back while it is closed. */
final class Gate {
  private final GateZnodes znodes;

  Gate(Quorate quorate, String path) {
    znodes = new GateZnodes(quorate.client(), path);
  }

  void close() throws InterruptedException {
    znodes.close();
  }

  void open() throws InterruptedException {
    znodes.open();
  }

  /** Completes when the gate is open. Ending the future in any way ends the wait. */
  CompletableFuture<Void> whenOpen() {
    GateMachine machine = new GateMachine();
    CompletableFuture<Void> passed = new CompletableFuture<>();
    Runnable onChange = () -> perform(machine.onChange(), machine, passed);
    Watch watch = znodes.watch(onChange).onEnd(passed::completeExceptionally);
    var unused = passed.whenComplete((done, failure) -> watch.close());
    onChange.run();
    return passed;
  }

  private void perform(
      GateMachine.Effect effect, GateMachine machine, CompletableFuture<Void> passed) {
    if (effect == GateMachine.Effect.PASS) {
      passed.complete(null);
    } else if (effect == GateMachine.Effect.READ) {
      var unused =
          znodes
              .isClosed()
              .thenAccept(isClosed -> perform(machine.onRead(isClosed), machine, passed))
              .exceptionally(
                  failure -> {
                    passed.completeExceptionally(failure);
                    return null;
                  });
    }
  }
}
