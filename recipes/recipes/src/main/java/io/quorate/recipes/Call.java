package io.quorate.recipes;

/**
 * Work with a result, which a recipe runs on the calling thread.
 *
 * @param <A> the argument of the work, such as a {@link Grant}
 * @param <T> the type of the result
 * @param <E> the checked exception of the work; the compiler infers it
 */
@FunctionalInterface
public interface Call<A, T, E extends Exception> {
  /**
   * Does the work.
   *
   * @param argument use it only during the call
   * @return the result for the caller
   * @throws E if the work fails
   * @throws InterruptedException if the work is interrupted
   */
  T call(A argument) throws E, InterruptedException;
}
