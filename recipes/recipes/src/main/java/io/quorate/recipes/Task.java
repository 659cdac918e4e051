package io.quorate.recipes;

/**
 * Work without a result, which a recipe runs on the calling thread.
 *
 * @param <A> the argument of the work, such as a {@link Grant}
 * @param <E> the checked exception of the work; the compiler infers it
 */
@FunctionalInterface
public interface Task<A, E extends Exception> {
  /**
   * Does the work.
   *
   * @param argument use it only during the call
   * @throws E if the work fails
   * @throws InterruptedException if the work is interrupted
   */
  void run(A argument) throws E, InterruptedException;
}
