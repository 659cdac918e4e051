package io.quorate.server.sim;

import io.quorate.server.base.RandomSource;

/**
 * What happens to unsynced data when a process dies. In a scenario it is one word:
 *
 * <ul>
 *   <li>{@code kept}: only the process dies, the disk forgets nothing;
 *   <li>{@code any}: the power fails, and a random part survives;
 *   <li>{@code 0110}: the power fails, and of the changed sectors, lengths and names in turn the
 *       first is lost, the next two survive, and so on; the last digit is for all that follow. So
 *       {@code 0} keeps nothing, {@code 1} keeps all, {@code 10} the first change only.
 * </ul>
 */
record UnsyncedData(String word) {
  static final UnsyncedData KEPT = new UnsyncedData("kept");
  static final UnsyncedData ANY = new UnsyncedData("any");

  UnsyncedData {
    if (!word.matches("kept|any|[01]+")) {
      throw new IllegalArgumentException("unsynced must be kept, any or digits, found " + word);
    }
  }

  static UnsyncedData parse(String word) {
    return new UnsyncedData(word);
  }

  static UnsyncedData afterPowerCut(boolean power) {
    return power ? ANY : KEPT;
  }

  boolean isPowerCut() {
    return !word.equals("kept");
  }

  /** Whether the change of that number, from 0, survives. */
  private boolean survives(int change) {
    return word.charAt(Math.min(change, word.length() - 1)) == '1';
  }

  /** Decides which unsynced changes survive on a simulated disk, either by a rule or at random. */
  static final class Chooser implements RandomSource {
    private final RandomSource drawn;
    private UnsyncedData rule = ANY;
    private int changes;

    Chooser(RandomSource drawn) {
      this.drawn = drawn;
    }

    /** Uses this rule until the next call. */
    void follow(UnsyncedData next) {
      rule = next;
      changes = 0;
    }

    /** The number of changes that were decided under the current rule. */
    int changes() {
      return changes;
    }

    @Override
    public long nextLong() {
      return drawn.nextLong();
    }

    /** The disk chooses among the versions of each item. The last version is the durable one. */
    @Override
    public long nextBelow(long boundExclusive) {
      if (rule.equals(ANY) || boundExclusive == 1) {
        return drawn.nextBelow(boundExclusive);
      }
      return rule.survives(changes++) ? boundExclusive - 2 : boundExclusive - 1;
    }
  }
}
