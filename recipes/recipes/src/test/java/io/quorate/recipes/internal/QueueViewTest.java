package io.quorate.recipes.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.recipes.Contender;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Goal: a queue is ordered by sequence numbers, regardless of the rest of the names. */
class QueueViewTest {
  private static QueueView view(List<String> names, String own) {
    return QueueView.of(names, own, QueueView.labels("read-", "write-"));
  }

  @Test
  void names_areOrderedByNumberAcrossPrefixes() {
    QueueView queue =
        view(List.of("read-0000000003", "write-0000000001", "write-0000000002"), "read-0000000003");

    assertThat(queue.index()).isEqualTo(2);
    assertThat(queue.previous()).isEqualTo(new Contender("write-0000000002", "write-", 2));
    assertThat(queue.previous(RequestNames::reads)).isNull();
  }

  @Test
  void c22_numbersThatWrapped_comeAfterThoseBeforeTheWrap() {
    QueueView queue =
        view(
            List.of("write--2147483648", "write--2147483647", "write-2147483647"),
            "write--2147483648");

    assertThat(queue.contenders())
        .extracting(Contender::number)
        .containsExactly(Integer.MAX_VALUE, Integer.MIN_VALUE, Integer.MIN_VALUE + 1);
    assertThat(queue.index()).isEqualTo(1);
  }

  @Test
  void l17_foreignNames_areNoContenders() {
    QueueView queue =
        view(List.of("held", "lock-0000000000", "read-x", "read-0000000005"), "read-0000000005");

    assertThat(queue.index()).isZero();
    assertThat(queue.others()).containsExactly("held", "lock-0000000000", "read-x");
  }

  @Test
  void absentOwner_hasNoContender() {
    QueueView queue = view(List.of("read-0000000005"), "read-0000000004");

    assertThat(queue.index()).isEqualTo(-1);
    assertThat(queue.previous()).isNull();
    assertThat(queue.previous(RequestNames::reads)).isNull();
  }
}
