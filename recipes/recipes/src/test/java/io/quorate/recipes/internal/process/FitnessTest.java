package io.quorate.recipes.internal.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Goal: work moves only from a process that has been sick for seconds to a healthier one. */
class FitnessTest {
  /** Each character is one check, a second apart. Returns the processes with work after each. */
  private static List<String> able(String first, String second) {
    List<List<Fitness>> courses = List.of(course(first), course(second));
    return IntStream.range(0, first.length())
        .mapToObj(
            at -> Fitness.able(List.of(0, 1), it -> courses.get(it).get(at).text()).toString())
        .toList();
  }

  private static List<Fitness> course(String checks) {
    List<Fitness> course = new ArrayList<>();
    Fitness state = Fitness.FIT;
    int since = 0;
    for (int at = 0; at < checks.length(); at++) {
      Fitness next = state.after(checks.charAt(at) == '+', at - since >= 3);
      since = next.equals(state) ? since : at;
      state = next;
      course.add(state);
    }
    return course;
  }

  @Test
  void sickProcess_losesItsWorkAtItsFourthFailure() {
    assertThat(able("----", "++++")).containsExactly("[0, 1]", "[0, 1]", "[0, 1]", "[1]");
  }

  @Test
  void oneFailureOfTheHealthyProcess_givesTheSickOneNothing() {
    assertThat(able("-".repeat(14), "++++++++-+++++").subList(3, 14)).containsOnly("[1]");
  }

  @Test
  void sharedFailureOfAnyLength_movesNothing() {
    for (int length = 1; length < 15; length++) {
      String outage = "-".repeat(length) + "+".repeat(12);

      assertThat(able(outage + "+", "+" + outage)).as(outage).containsOnly("[0, 1]");
    }
  }
}
