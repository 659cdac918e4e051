package io.quorate.recipes.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.docs.GateMachine.Effect;
import io.quorate.recipes.internal.EnsembleFixture;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Goal: the recipe of docs/write-a-recipe.md keeps the promises of that page. */
class GateTest extends EnsembleFixture {
  private Gate gate(QuorateClient client) {
    return new Gate(Quorate.on(client), path);
  }

  @Test
  void waiter_passesOnlyAfterTheOpening_alsoInItsNextSession() throws InterruptedException {
    Gate keeper = gate(client("keeper"));
    QuorateClient waiter = client("waiter");
    get(gate(waiter).whenOpen());
    keeper.close();
    keeper.close();

    CompletableFuture<Void> passed = gate(waiter).whenOpen();
    waiter.sync();
    ensemble.expireSession(waiter);
    assertThat(passed).isNotDone();
    keeper.open();
    keeper.open();

    assertThat(passed).succeedsWithin(LONG);
  }

  @Test
  void changeDuringARead_causesOneMoreRead() {
    GateMachine machine = new GateMachine();

    assertThat(machine.onChange()).isEqualTo(Effect.READ);
    assertThat(machine.onChange()).isEqualTo(Effect.NONE);
    assertThat(machine.onRead(true)).isEqualTo(Effect.READ);
    assertThat(machine.onRead(true)).isEqualTo(Effect.NONE);
    assertThat(machine.onChange()).isEqualTo(Effect.READ);
    assertThat(machine.onRead(false)).isEqualTo(Effect.PASS);
  }
}
