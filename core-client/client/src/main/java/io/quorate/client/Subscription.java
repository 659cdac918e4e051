package io.quorate.client;

/** The registration of a listener or a task. Close it to end the registration. */
@FunctionalInterface
public interface Subscription extends AutoCloseable {
  /** Ends the registration. A call that has already started may still be running. */
  @Override
  void close();
}
