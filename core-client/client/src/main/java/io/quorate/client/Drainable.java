package io.quorate.client;

import io.quorate.client.internal.DrainSpi;

/**
 * A work queue, as the test kit's {@code EmbeddedEnsemble.drain} takes it. Applications do not
 * implement this interface.
 */
public interface Drainable {
  /** {@return the view of the test kit} Applications do not need it. */
  DrainSpi spi();
}
