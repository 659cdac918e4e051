package io.quorate.recipes.discovery;

/** An instance that a {@link Strategy} can pick. Use it only during that choice. */
public interface Candidate {
  /** {@return the instance} */
  Instance instance();

  /** {@return the number of its open calls} */
  int outstanding();
}
