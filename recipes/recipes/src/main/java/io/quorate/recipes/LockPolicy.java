package io.quorate.recipes;

import java.util.List;

/**
 * Decides in which order requests get a lock. No policy can give the lock to two requests at once.
 *
 * <p>All clients of the lock should use the same policy. A request without a policy is served
 * before all requests that came after it.
 */
public interface LockPolicy {
  /**
   * {@return what the policies of other requests see of this one: up to 100 letters, digits, dots
   * and underscores}
   */
  default String label() {
    return "";
  }

  /**
   * Decides about the own request, now and after each wait. If this throws an exception, the
   * request fails with it. It must not block.
   *
   * @param own the own request, which is one of {@code all}
   * @param all the requests with a policy in the order in which they came, including the lock
   *     holder
   * @return whether the request gets the lock, waits or fails
   */
  Decision decide(Contender own, List<Contender> all);
}
