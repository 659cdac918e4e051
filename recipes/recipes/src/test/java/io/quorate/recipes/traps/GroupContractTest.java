package io.quorate.recipes.traps;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.client.UnavailableException;
import io.quorate.recipes.Codec;
import io.quorate.recipes.group.Group;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/**
 * Runs the recipe contract by joining a group. A use is in effect while the client lists itself as
 * a member. Traps that concern only the member's znode are not repeated here.
 */
@Tag("slow")
class GroupContractTest extends RecipeContract {
  private static final String KEPT = "A member is a persistent node, which is tested.";

  private static final String ID = "self";

  @Override
  String recipe() {
    return "group";
  }

  @Override
  Use use(QuorateClient client, String path, Runnable heard) {
    Group<String> group = Quorate.on(client).group(path, Codec.TEXT).join(ID, "here").start();
    group.onChange(
        change -> {
          if (change.left().stream().anyMatch(member -> member.id().equals(ID))) {
            heard.run();
          }
        });
    return new Use(
        group.awaitAsync(), () -> isMember(group), () -> group.problem().isPresent(), group::close);
  }

  private static boolean isMember(Group<String> group) {
    try {
      return group.members().find(ID).isPresent();
    } catch (UnavailableException e) {
      return false; // not loaded yet
    }
  }

  @Override
  void block(QuorateClient client, String path, Duration timeout) throws InterruptedException {
    try (Group<String> group = Quorate.on(client).group(path, Codec.TEXT).start()) {
      group.await(timeout);
    }
  }

  @Override
  boolean exclusive() {
    return false;
  }

  @Override
  Map<CommonTrap, String> instead() {
    return Map.ofEntries(
        Map.entry(CommonTrap.C1, KEPT),
        Map.entry(CommonTrap.C2, KEPT),
        Map.entry(CommonTrap.C3, KEPT),
        Map.entry(CommonTrap.C4, KEPT),
        Map.entry(CommonTrap.C7, KEPT),
        Map.entry(CommonTrap.C15, KEPT),
        Map.entry(CommonTrap.C20, KEPT),
        Map.entry(CommonTrap.C25, KEPT),
        Map.entry(CommonTrap.C22, "Nothing is ordered by sequential names."),
        Map.entry(
            CommonTrap.C17, "Members do not wait for each other, and all readers are notified."));
  }
}
