package io.quorate.samples.benchmark;

import java.util.List;

/** The recipes of {@link SharedWorkloads} in one library. Each call is for one numbered client. */
interface SharedRecipes {
  /** A barrier that one client closes and opens. */
  record Gate(Crowd.Operation close, Crowd.Operation open, Crowd.Operation pass) {}

  /** Something that a client keeps in memory. */
  interface View<T> extends AutoCloseable {
    T get() throws Exception;

    @Override
    void close();
  }

  Crowd.Operation increment(int client, String path) throws Exception;

  /** Computes a new text from the stored one. */
  Crowd.Operation updateValue(int client, String path) throws Exception;

  Crowd.Operation nextId(int client, String path, int blockSize) throws Exception;

  Gate barrier(int client, String path) throws Exception;

  void enterAndLeave(int client, String path, int size) throws Exception;

  /** Joins a group, and shows the ids of its members. */
  View<List<String>> member(int client, String path, String id) throws Exception;

  /** Shows the text of a child of the path; empty while it is missing. */
  View<String> cached(int client, String path, String key) throws Exception;

  void write(String path, String text) throws Exception;

  /** Takes a write lock, makes it a read lock, and releases that. */
  Crowd.Operation downgrade(int client, String path) throws Exception;

  /** Returns whether a call has given up waiting. */
  default boolean hasHung() {
    return false;
  }

  static String successor(String number) {
    return Long.toString(Long.parseLong(number) + 1);
  }
}
