package io.quorate.server.console;

/** The recipes that have a view of their own. Semaphores and read-write locks count as locks. */
enum RecipeKind {
  LOCK,
  ELECTION,
  JOB,
  QUEUE,
  PARTITIONER,
  SERVICE,
  CONFIG
}
