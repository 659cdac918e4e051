package io.quorate.recipes.torture;

/** Does one thing again and again, on a thread of its own, until it is told to stop. */
final class Loop {
  /** Once. */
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
      } catch (RuntimeException e) { // noted, and it goes on
        context.failed(name, e);
      }
    }
  }

  /** Waits for the end of what it is doing. */
  void stop() throws InterruptedException {
    stopping = true;
    thread.join();
  }
}
