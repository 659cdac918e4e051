package io.quorate.server.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.seeds.SeededTest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * The state machine behaves like {@link ReferenceTree} for any commands. Results, stats, events and
 * the digest are compared after every command, and all readable state at the end.
 */
class StateMachineTwinTest {
  private static final int STEPS = 200;

  @SeededTest(150)
  void randomCommands_doWhatTheTwinDoes(long seed) {
    TwinRun run = new TwinRun(seed);
    for (int i = 1; i <= STEPS; i++) {
      run.step();
      if (i % 16 == 0) {
        run.compareDigest();
      }
    }
    run.compareAll();
  }

  @SeededTest(60)
  void views_keepWhatTheyShowedWhileWritesGoOn(long seed) {
    TwinRun run = new TwinRun(seed);
    Random random = new Random(~seed);
    Map<StateView, List<Object>> shown = new LinkedHashMap<>();
    for (int i = 1; i <= STEPS; i++) {
      run.step();
      if (random.nextInt(20) == 0) {
        StateView view = run.machine.view();
        shown.put(view, List.of(ReferenceTree.image(run.twin), TwinRun.sessionImages(view)));
      }
      if (random.nextInt(30) == 0 && !shown.isEmpty()) {
        List<StateView> open = new ArrayList<>(shown.keySet());
        StateView one = open.get(random.nextInt(open.size()));
        shown.remove(one);
        one.close();
      }
    }
    shown.forEach(
        (view, then) ->
            assertThat(List.of(TwinRun.image(view), TwinRun.sessionImages(view))).isEqualTo(then));
    run.compareAll();
  }
}
