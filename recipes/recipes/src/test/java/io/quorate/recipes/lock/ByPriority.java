package io.quorate.recipes.lock;

import io.quorate.recipes.Contender;
import io.quorate.recipes.Decision;
import io.quorate.recipes.LockPolicy;
import java.util.Comparator;
import java.util.List;

/** Grants the lock to the highest priority first, and among equals to the first that came. */
record ByPriority(int priority) implements LockPolicy {
  private static final Comparator<Contender> ORDER =
      Comparator.comparingInt((Contender each) -> Integer.parseInt(each.label())).reversed();

  @Override
  public String label() {
    return Integer.toString(priority);
  }

  @Override
  public Decision decide(Contender own, List<Contender> all) {
    List<Contender> order = all.stream().sorted(ORDER).toList();
    int index = order.indexOf(own);
    return index == 0 ? Decision.grant() : Decision.waitFor(order.get(index - 1));
  }
}
