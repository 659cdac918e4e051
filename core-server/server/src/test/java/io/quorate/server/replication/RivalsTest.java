package io.quorate.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: a connection from an older ensemble stops this ensemble only if it is meant for this
 * machine.
 */
class RivalsTest {
  private static final long OLDER_CLUSTER = 77;
  private static final long YOUNGER_CLUSTER = Long.MAX_VALUE - 3;

  /** The called ensemble has the servers 1 to 3 on host1 to host3. The call reaches server 2. */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "a restore beside a running ensemble, 3, host3, host2, true, true",
    "a restore on one of its machines, 3, other3, host2, true, true",
    "an outdated list, 5, host5, host2, true, true",
    "an outdated list with a name for an address, 5, host5, 10.0.0.2, true, true",
    "former voters that now observe, 3, host3, host2, false, true",
    "a name with an outdated address, 3, other3, other2, true, false",
    "a name with an outdated address in a larger ensemble, 5, other5, other2, true, false",
    "a wrong address in member add, 3, other3, host2, false, false"
  })
  void callOfAnOlderEnsemble(
      String cause,
      int caller,
      String callerHost,
      String calledHost,
      boolean votes,
      boolean stops) {
    TestEnsemble ensemble = new TestEnsemble(3, 1, UnaryOperator.identity());
    List.of(1, 2, 3).forEach(ensemble::start);
    ensemble.run(3_000);
    ensemble.crash(3);
    ensemble.run(3_000);
    Membership older =
        new Membership(
            9,
            List.of(
                new EnsembleMember(2, votes, 0, calledHost, 2888),
                new EnsembleMember(caller, true, 1, callerHost, 2888)));

    ensemble.step(2, new Input.PeerUp(caller));
    for (Message message :
        List.of(
            new Message.Hello(OLDER_CLUSTER, 1, List.of(), true, 1, older),
            new Message.NewLeader(1))) {
      ensemble.step(2, new Input.Receive(caller, message));
    }
    ensemble.run(1_000);

    assertThat(ensemble.node(1).replica().whyNotServing())
        .isEqualTo(stops ? Dissolved.REASON : null);
    assertThat(ensemble.takeTrace()).anyMatch(line -> line.contains("another ensemble"));
  }

  /** Databases may have seen fencing tokens of the ensemble that has stopped. */
  @ParameterizedTest
  @ValueSource(longs = {0, 100})
  void greetingOfAStoppedEnsemble_movesThisOneAboveItsEpoch(long lead) {
    TestEnsemble ensemble = new TestEnsemble(3, 1, UnaryOperator.identity());
    List.of(1, 2, 3).forEach(ensemble::start);
    ensemble.run(3_000);
    ensemble.crash(3);
    ensemble.run(3_000);
    long theirs = ensemble.epochMax() + lead;
    Membership stopped =
        new Membership(9, List.of(TestEnsemble.member(2, true), TestEnsemble.member(3, true)))
            .dissolved();

    ensemble.step(2, new Input.PeerUp(3));
    ensemble.step(
        2,
        new Input.Receive(
            3, new Message.Hello(YOUNGER_CLUSTER, 1, List.of(), true, theirs, stopped)));
    ensemble.run(5_000);

    assertThat(ensemble.node(1).replica().whyNotServing()).isNull();
    assertThat(ensemble.node(1).replica().status().epoch()).isGreaterThan(theirs);
  }
}
