package io.quorate.samples.benchmark;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;

/** A client library with a tree of znodes and service discovery. */
interface TreeCoordinator extends Coordinator {

  /** The operations on znodes. Each returns when the server has answered. */
  interface Client {
    void create(String path, byte[] data) throws Exception;

    void delete(String path) throws Exception;

    void set(String path, byte[] data) throws Exception;

    byte[] get(String path) throws Exception;

    boolean exists(String path) throws Exception;

    List<String> children(String path) throws Exception;
  }

  /** Returns a client with its own session. The same number is the same session. */
  Client client(int number) throws Exception;

  @Override
  default Writer writer(int number, String path) throws Exception {
    Client client = client(number);
    client.create(path, new byte[0]);
    return value -> client.set(path, value.getBytes(StandardCharsets.UTF_8));
  }

  /** Reports all ids of a service to client 1 whenever they change. */
  Handle watchService(String service, Consumer<Collection<String>> onChange) throws Exception;

  /** Registers an instance on client 0, and returns when it is registered. */
  Handle register(String service, String id) throws Exception;
}
