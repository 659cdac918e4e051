package io.quorate.server.statemachine;

import static io.quorate.data.CreateMode.PERSISTENT_SEQUENTIAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.WriteOp;
import io.quorate.server.tree.ZnodeTerms;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/** Tests the overflow of counters, starting from states that are close to it. */
class CounterLimitsTest {

  /** A state whose znode /near has that version and that many creations and deletions. */
  private static Subject near(int version, int counter) {
    StateBuilder builder = new StateBuilder();
    byte[] none = new byte[0];
    ZnodeStat zero = new ZnodeStat(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0);
    ZnodeStat stat = new ZnodeStat(5, 6, 7, 1, 2, version, 0, 0, 0, 0, 0, 0);
    builder.tree().add("/", zero, ZnodeTerms.USUAL, 1, 0, none);
    builder.tree().add("/near", stat, ZnodeTerms.USUAL, counter, counter, none);
    for (String path : List.of("/zookeeper", "/zookeeper/config", "/zookeeper/quota")) {
      builder.tree().add(path, zero, ZnodeTerms.USUAL, 0, 0, none);
    }
    return new Subject(builder.finish(StateMachine.VERSION, 100, 100));
  }

  @Test
  void version_wrapsAndSkipsMinusOne() {
    assertThat(versionsAfter(Integer.MAX_VALUE - 1))
        .containsExactly(Integer.MAX_VALUE, Integer.MIN_VALUE, Integer.MIN_VALUE + 1);
    assertThat(versionsAfter(-3)).containsExactly(-2, 0, 1);
  }

  @Test
  void sequenceNumbers_wrapAsSignedInts() {
    assertThat(namesAfter(Integer.MAX_VALUE - 1))
        .containsExactly("q2147483646", "q2147483647", "q-2147483648", "q-2147483647");
    assertThat(namesAfter(-2))
        .containsExactly("q-000000002", "q-000000001", "q0000000000", "q0000000001");
    assertThat(namesAfter(-1_000_000_000).get(0)).isEqualTo("q-1000000000");
    assertThat(namesAfter(-999_999_999).get(0)).isEqualTo("q-999999999");
  }

  /** ZOOKEEPER-1206: each server printed the digits of its own locale. */
  @Test
  void sequenceNumbers_areTheSameInEveryLocale() {
    Locale before = Locale.getDefault();
    Locale.setDefault(Locale.forLanguageTag("ar-EG-u-nu-arab"));
    try {
      assertThat("%d".formatted(7)).as("this locale has digits of its own").isNotEqualTo("7");
      assertThat(namesAfter(8))
          .containsExactly("q0000000008", "q0000000009", "q0000000010", "q0000000011");
    } finally {
      Locale.setDefault(before);
    }
  }

  @Test
  void cversion_wrapsWithIntArithmetic() {
    Subject subject = near(0, 1 << 30);
    assertThat(subject.stat("/near").cversion()).isEqualTo(Integer.MIN_VALUE);
    subject.create("/near/x");
    assertThat(subject.stat("/near").cversion()).isEqualTo(Integer.MIN_VALUE + 1);
    assertThat(subject.stat("/near").numChildren()).isEqualTo(1);
  }

  private static List<Integer> versionsAfter(int start) {
    Subject subject = near(start, 0);
    List<Integer> versions = new ArrayList<>();
    int expected = start;
    for (int i = 0; i < 3; i++) {
      subject.write(new WriteOp.SetData("/near", null, expected));
      expected = subject.stat("/near").version();
      versions.add(expected);
    }
    assertThat(subject.machine.digest()).isEqualTo(subject.machine.digestAnew());
    return versions;
  }

  private static List<String> namesAfter(int counter) {
    Subject subject = near(0, counter);
    List<String> names = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      OpResult created = subject.create("/near/q", PERSISTENT_SEQUENTIAL);
      names.add(((OpResult.Created) created).path().substring("/near/".length()));
    }
    assertThat(subject.machine.digest()).isEqualTo(subject.machine.digestAnew());
    return names;
  }
}
