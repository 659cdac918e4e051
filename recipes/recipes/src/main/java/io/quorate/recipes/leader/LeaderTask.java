package io.quorate.recipes.leader;

/** What a process does while it leads. */
@FunctionalInterface
public interface LeaderTask {
  /** When it returns, this process steps down. Interrupted when the term ends. */
  void run(Term term) throws InterruptedException;
}
