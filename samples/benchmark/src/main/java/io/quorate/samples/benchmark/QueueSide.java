package io.quorate.samples.benchmark;

import java.util.List;
import java.util.function.Consumer;

/** A queue of one library, for one round of the {@link QueueWorkloads}. */
interface QueueSide extends AutoCloseable {
  /** The number of connections for producers, and of consumers. */
  int CLIENTS = 4;

  /** The handlers of one consumer. */
  int HANDLERS = 5;

  /** Returns when the items are durable. Each producer calls this from its own thread. */
  void put(int producer, List<byte[]> items) throws Exception;

  /** Starts the consumers, until the result is closed. */
  AutoCloseable consume(Consumer<byte[]> handler) throws Exception;
}
