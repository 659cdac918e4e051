package io.quorate.recipes.history;

/**
 * How much of a thing is granted: a reader one of a million, a writer all of them.
 *
 * @param weight of this grant
 * @param capacity of the thing: what all grants that hold at one moment may weigh together
 */
public record Share(long weight, long capacity) {
  public static final Share ALL = new Share(1, 1);

  private static final long READERS_MAX = 1_000_000;

  public static final Share READER = new Share(1, READERS_MAX);
  public static final Share WRITER = new Share(READERS_MAX, READERS_MAX);

  static Share parse(String text) {
    int slash = text.indexOf('/');
    return new Share(
        Long.parseLong(text.substring(0, slash)), Long.parseLong(text.substring(slash + 1)));
  }

  @Override
  public String toString() {
    return weight + "/" + capacity;
  }
}
