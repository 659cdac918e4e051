package io.quorate.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.statemachine.Command;
import io.quorate.server.statemachine.StateMachine;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A new ensemble serves no client before the version of its state machine is set. */
class FirstEntryTest {
  /** Opens a session at each server as early as possible. Returns the commands of server 1. */
  private static List<Command> openEarliestSessions(TestEnsemble ensemble, int servers) {
    List<Command> applied = new ArrayList<>();
    ensemble.server(1).afterCommand = applied::add;
    ensemble.awaitServing();
    for (int id = 1; id <= servers; id++) {
      new TestClient(ensemble, ensemble.server(id)).post(TestClient.opening());
    }
    ensemble.await(
        "all sessions are open",
        () -> applied.stream().filter(Command.OpenSession.class::isInstance).count() == servers);
    return applied;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 5})
  void newEnsemble_raisesTheVersionOnceBeforeTheFirstSession(int size) {
    List<Command> applied = openEarliestSessions(new TestEnsemble(size), size);

    assertThat(applied)
        .hasSize(size + 1)
        .startsWith(new Command.RaiseVersion(StateMachine.VERSION));
  }

  @Test
  void newEnsemble_withAVoterOfThePreviousRelease_keepsItsVersion() {
    TestEnsemble ensemble = new TestEnsemble(3);
    TestServer old = ensemble.server(3);
    old.crash();
    old.stateMachineVersionMax = StateMachine.FIRST_VERSION;
    old.restart();

    List<Command> applied = openEarliestSessions(ensemble, 3);
    ensemble.run(5_000);

    assertThat(applied).noneMatch(Command.RaiseVersion.class::isInstance);
    assertThat(old.stops).isEmpty();
  }
}
