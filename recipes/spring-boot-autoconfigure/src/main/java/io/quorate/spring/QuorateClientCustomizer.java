package io.quorate.spring;

import io.quorate.client.QuorateClientBuilder;

/** A bean that changes the client before it is built; they are called in their order. */
@FunctionalInterface
public interface QuorateClientCustomizer {
  /** Called once, after the properties and the meters were set. */
  void customize(QuorateClientBuilder builder);
}
