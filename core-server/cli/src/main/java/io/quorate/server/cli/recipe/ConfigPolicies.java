package io.quorate.server.cli.recipe;

import io.quorate.recipes.config.Releases;
import io.quorate.recipes.config.Stages;
import io.quorate.server.cli.io.Display;
import io.quorate.server.cli.io.TextTable;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;

/** The output of {@code quorate config policy}. */
record ConfigPolicies(List<Policy> policies) implements Display.View {
  /**
   * The policy that applies to a path.
   *
   * @param inherited whether it belongs to a folder above the path
   */
  record Policy(
      String path,
      boolean inherited,
      List<String> stages,
      long observeMillis,
      boolean approval,
      List<String> identities) {
    static Policy of(String path, boolean inherited, Stages stages) {
      return new Policy(
          path,
          inherited,
          stages.steps(),
          stages.observation().toMillis(),
          stages.needsApproval(),
          stages.identities());
    }

    List<String> row() {
      return List.of(
          path + (inherited ? " (inherited)" : ""),
          String.join(",", stages),
          observeMillis % 1000 == 0 ? observeMillis / 1000 + "s" : observeMillis + "ms",
          approval ? "yes" : "no",
          identities.isEmpty() ? "all" : String.join(",", identities));
    }
  }

  static ConfigPolicies read(Releases releases) throws InterruptedException {
    List<Policy> all = new ArrayList<>();
    SortedMap<String, Stages> own = releases.policies();
    if (!own.containsKey(releases.root())) {
      releases.policy("").ifPresent(stages -> all.add(Policy.of(releases.root(), true, stages)));
    }
    own.forEach((path, stages) -> all.add(Policy.of(path, false, stages)));
    return new ConfigPolicies(all);
  }

  @Override
  public List<String> lines() {
    return TextTable.lines(
        List.of("PATH", "STAGES", "OBSERVE", "APPROVAL", "IDENTITIES"), policies, Policy::row);
  }
}
