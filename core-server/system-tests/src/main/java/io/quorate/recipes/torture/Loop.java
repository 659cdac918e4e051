package io.quorate.recipes.torture;

/** Repeats a step on its own thread until it is stopped. */
final class Loop {
  /** One iteration of the loop. */
  @FunctionalInterface
  interface Step {
    void run() throws InterruptedException;
  }

  private final Thread thread;
  private volatile boolean stopping;

  Loop(ClientContext context, String name, Step step) {
    thread = new Thread(() -> run(context, name, step), context.name() + " " + name);
    thread.setDaemon(true);
    thread.start();
  }

  private void run(ClientContext context, String name, Step step) {
    while (!stopping) {
      try {
        step.run();
      } catch (InterruptedException e) {
        return;
      } catch (RuntimeException e) { // recorded, and the loop continues
        context.failed(name, e);
      }
    }
  }

  /** Stops the loop and waits for the current step. */
  void stop() throws InterruptedException {
    stopping = true;
    thread.join();
  }
}
