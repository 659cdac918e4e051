package io.quorate.samples.traffic;

import java.io.IOException;
import java.util.List;

/** The servers of a registry, and what an application needs to use them. */
interface Registry {
  /** Returns the class path of the starter. */
  String starter() throws IOException;

  List<Integer> ports();

  /** Returns the properties of an application that reaches the servers at these ports. */
  List<String> settings(List<Integer> ports);

  /** Returns further properties for the caller. */
  List<String> callerSettings();

  /** Takes an instance out of service, as an operator would. */
  void drain(Application instance);

  void resume(Application instance);

  /** Starts the servers that do not run, and waits until all serve. */
  void start() throws IOException;

  void kill() throws InterruptedException;
}
