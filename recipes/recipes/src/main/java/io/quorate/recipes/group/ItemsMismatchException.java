package io.quorate.recipes.group;

import io.quorate.client.QuorateException;

/**
 * Reports that a member of a partitioner has a different set of items than the oldest member. It
 * gets no items until the older members have left.
 */
public final class ItemsMismatchException extends QuorateException {
  private static final long serialVersionUID = 1L;

  ItemsMismatchException(String message) {
    super(message);
  }
}
