package io.quorate.spring;

import io.quorate.client.QuorateClientBuilder;

/** A bean that changes the client before it is built; they are called in their order. */
@FunctionalInterface
public interface QuorateClientCustomizer {
  /**
   * Changes the settings of the client. Spring calls this once.
   *
   * @param builder already has the properties and the meters
   */
  void customize(QuorateClientBuilder builder);
}
