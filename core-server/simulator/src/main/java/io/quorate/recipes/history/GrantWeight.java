package io.quorate.recipes.history;

/**
 * The share of a resource that a grant takes. For example, a reader takes one of a million and a
 * writer takes all.
 *
 * @param weight the share of this grant
 * @param capacity the maximum total weight of concurrent grants
 */
public record GrantWeight(long weight, long capacity) {
  public static final GrantWeight ALL = new GrantWeight(1, 1);

  private static final long READERS_MAX = 1_000_000;

  public static final GrantWeight READER = new GrantWeight(1, READERS_MAX);
  public static final GrantWeight WRITER = new GrantWeight(READERS_MAX, READERS_MAX);

  static GrantWeight parse(String text) {
    int slash = text.indexOf('/');
    return new GrantWeight(
        Long.parseLong(text.substring(0, slash)), Long.parseLong(text.substring(slash + 1)));
  }

  @Override
  public String toString() {
    return weight + "/" + capacity;
  }
}
