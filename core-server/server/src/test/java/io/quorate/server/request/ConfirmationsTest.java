package io.quorate.server.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.replication.Confirmation;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/**
 * A request that waits for a quorum round completes only after its own round is answered and
 * applied.
 */
class ConfirmationsTest {
  private final Confirmations confirmations = new Confirmations(41);

  private int settled;

  private long ask() {
    return Objects.requireNonNull(confirmations.next()).token();
  }

  /**
   * etcd 20418: a retry reused the id of the first attempt, so the late answer to that attempt
   * completed it.
   */
  @Test
  void lateAnswerToAnAttemptThatWasGivenUp_settlesNothing() {
    confirmations.add(new Confirmations.Waiter(() -> true, 0, () -> settled++));
    long first = ask();
    confirmations.askAgain();
    final long second = ask();

    confirmations.confirmed(first, new Confirmation(10, List.of(), 0));
    confirmations.applied(30);
    assertThat(settled).isZero();

    confirmations.confirmed(second, new Confirmation(40, List.of(), 0));
    confirmations.applied(39);
    assertThat(settled).isZero();
    confirmations.applied(40);
    confirmations.applied(50);
    assertThat(settled).isOne();
  }
}
