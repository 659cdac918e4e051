package io.quorate.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.replication.EnsembleMember;
import io.quorate.server.replication.HardState;
import io.quorate.server.replication.Membership;
import io.quorate.server.statemachine.StateMachine;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Goal: a voter whose disk was wiped or reverted does not pass for one that kept its writes. */
class ServerHistoryTest {
  @ParameterizedTest
  @CsvSource({"true, 8, false", "true, 7, false", "true, 5, true", "false, 5, false"})
  void vote_dependsOnTheIncarnationThatTheEnsembleKnows(boolean voter, long known, boolean lost) {
    Membership members = new Membership(1, List.of(new EnsembleMember(1, voter, known, "a", 2888)));
    HardState restarted = new HardState(1, 8, List.of(7L), 1, 1, members);

    assertThat(new ServerHistory(1, new StateMachine(), restarted, members, true).hasLostItsVote())
        .isEqualTo(lost);
  }
}
