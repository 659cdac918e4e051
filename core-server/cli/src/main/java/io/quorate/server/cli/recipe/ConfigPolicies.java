package io.quorate.server.cli.recipe;

import io.quorate.client.QuorateClient;
import io.quorate.recipes.config.Stages;
import io.quorate.recipes.config.internal.protocol.Policies;
import io.quorate.recipes.internal.znodes.RemoteTree;
import io.quorate.server.cli.io.Display;
import io.quorate.server.cli.io.TextTable;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;

/**
 * The output of {@code quorate config policy}.
 *
 * @param problems one message for each policy that cannot be read
 */
record ConfigPolicies(List<Policy> policies, List<String> problems) implements Display.View {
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

  static ConfigPolicies read(QuorateClient client, String root) throws InterruptedException {
    client.sync();
    return client.join(
        RemoteTree.read(client, refused -> true, tree -> read(new Policies(tree), root)));
  }

  private static ConfigPolicies read(Policies stored, String root) {
    ConfigPolicies all = new ConfigPolicies(new ArrayList<>(), new ArrayList<>());
    SortedMap<String, Policies.Policy> own = stored.below(root);
    if (!own.containsKey(root)) {
      stored.nearest(root).ifPresent(policy -> all.add(root, true, policy));
    }
    own.forEach((path, policy) -> all.add(path, false, policy));
    return all;
  }

  private void add(String path, boolean inherited, Policies.Policy policy) {
    if (policy.problem().isEmpty()) {
      policies.add(Policy.of(path, inherited, policy.require()));
    } else {
      problems.add(policy.problem() + " Until then, it refuses each release without --force.");
    }
  }

  @Override
  public List<String> lines() {
    List<String> lines =
        new ArrayList<>(
            TextTable.lines(
                List.of("PATH", "STAGES", "OBSERVE", "APPROVAL", "IDENTITIES"),
                policies,
                Policy::row));
    lines.addAll(problems);
    return lines;
  }
}
