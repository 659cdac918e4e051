package io.quorate.recipes.queue.internal;

import io.quorate.client.Op;
import java.util.List;

/**
 * The operations that change one item.
 *
 * @param outcome the tag of the meter
 * @param required the first one fails if the item is no longer there
 * @param optional operations on the item's records, which are left out if somebody has deleted or
 *     created these by hand
 */
record ItemChange(String outcome, List<Op> required, List<Op> optional) {
  static final String ACKED = "acked";
  static final String RETRIED = "retried";
  static final String DEAD = "dead";

  int size() {
    return required.size() + optional.size();
  }
}
