package io.quorate.server.console;

import io.quorate.data.internal.Zxid;
import io.quorate.recipes.queue.internal.QueueReader;
import io.quorate.server.web.HttpProblem;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Describes work queues, with their consumers and dead letters. */
record QueuePages(ReadableTree tree) {
  private static final int LIST_MAX = 100;

  /** A list has many queues, so it counts fewer items of each. */
  private static final int COUNTED_IN_LIST_MAX = 1_000;

  /**
   * @param problem why this build cannot read the queue; otherwise empty
   * @param consumers only the details have them, like the oldest item and the dead letters
   */
  record WorkQueueView(
      String path,
      String problem,
      QueueReader.Status status,
      boolean isBacklogOld,
      List<Participant> consumers,
      @Nullable Letter oldest,
      List<Letter> deadLetters) {}

  record Participant(String id, String name, String session, long sinceMillis) {}

  /**
   * A dead or waiting item.
   *
   * @param sinceMillis when it became dead or due
   * @param preview the beginning of its payload
   */
  record Letter(
      String id,
      @Nullable String key,
      int priority,
      int attempts,
      long putMillis,
      long sinceMillis,
      String cause,
      String preview) {}

  record WholeLetter(Letter letter, Value payload) {}

  WorkQueueView at(String path, boolean inDetail) {
    QueueReader queue = new QueueReader(tree, path);
    long now = System.currentTimeMillis();
    String problem = queue.problem();
    QueueReader.Status status =
        queue.status(now, inDetail ? QueueReader.COUNTED_MAX : COUNTED_IN_LIST_MAX);
    boolean isOld = status.hasOldBacklog();
    if (!inDetail || !problem.isEmpty()) {
      return new WorkQueueView(path, problem, status, isOld, List.of(), null, List.of());
    }
    return new WorkQueueView(
        path,
        problem,
        status,
        isOld,
        queue.consumers(LIST_MAX).stream().map(QueuePages::participant).toList(),
        queue.oldest(now).map(this::letter).orElse(null),
        queue.deadNames("", LIST_MAX).stream()
            .flatMap(name -> queue.dead(name).stream())
            .map(this::letter)
            .toList());
  }

  /** Returns the dead letter {@code id} of the queue {@code path}, with its payload. */
  WholeLetter deadLetter(Query query) {
    tree.require(query.path());
    return new QueueReader(tree, query.path())
        .deadLetter(query.text("id"))
        .map(entry -> new WholeLetter(letter(entry), Value.of(entry.payload())))
        .orElseThrow(
            () ->
                HttpProblem.Code.NOT_FOUND.because(
                    "%s has no such dead letter. It may have been retried or deleted.",
                    query.path()));
  }

  private static Participant participant(QueueReader.Registered it) {
    return new Participant(it.id(), it.clientName(), Zxid.format(it.sessionId()), it.sinceMillis());
  }

  private Letter letter(QueueReader.Entry it) {
    long keyChars = it.key() == null ? 0 : it.key().length();
    tree.budget().spend(keyChars + it.id().length() + it.cause().length());
    return new Letter(
        it.id(),
        it.key(),
        it.priority(),
        it.attempts(),
        it.putMillis(),
        it.sinceMillis(),
        it.cause(),
        Value.preview(it.payload()));
  }
}
