package io.quorate.recipes.discovery;

import java.util.Arrays;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Picks at random, in proportion to the weights. It adds them up only when the list is a new one.
 */
final class WeightedChooser {
  private final LongSupplier dice;
  private List<Candidate> summed = List.of();
  private long[] ends = {};

  WeightedChooser(LongSupplier dice) {
    this.dice = dice;
  }

  @SuppressWarnings("ReferenceEquality") // comparing the elements would cost as much as adding
  Candidate choose(List<Candidate> candidates) {
    if (candidates != summed) {
      summed = List.copyOf(candidates); // the same object, unless the list can change
      // Either all candidates have the weight 0, or none.
      ends = new long[summed.size()];
      long sum = 0;
      for (int i = 0; i < ends.length; i++) {
        sum += Math.max(1, summed.get(i).instance().effectiveWeight());
        ends[i] = sum;
      }
    }
    long point = Long.remainderUnsigned(dice.getAsLong(), ends[ends.length - 1]);
    return summed.get(Math.abs(Arrays.binarySearch(ends, point) + 1));
  }
}
