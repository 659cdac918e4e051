package io.quorate.recipes.leader;

/** What a process does while it leads. */
@FunctionalInterface
public interface LeaderTask {
  /**
   * Does the leader's work. When it returns, this process steps down.
   *
   * @param term the present term
   * @throws InterruptedException when the term ends, because the thread is then interrupted
   */
  void run(Term term) throws InterruptedException;
}
