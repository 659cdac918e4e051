package io.quorate.recipes.discovery;

import java.util.List;

/**
 * The answers of the callers to a drain.
 *
 * @param confirmed the number of callers that have seen the drain and finished their calls
 * @param unconfirmed the names of the callers that had not done so at the timeout
 */
public record DrainResult(int confirmed, List<String> unconfirmed) {
  /**
   * Copies the list.
   *
   * @param confirmed the number of callers that have confirmed
   * @param unconfirmed the names of the others
   */
  public DrainResult {
    unconfirmed = List.copyOf(unconfirmed);
  }
}
