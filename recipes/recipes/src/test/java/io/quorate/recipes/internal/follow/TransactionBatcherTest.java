package io.quorate.recipes.internal.follow;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.ZnodeEvent;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Goal: no task on the I/O thread sees half a transaction. Method: a list as its queue. */
class TransactionBatcherTest {
  @Test
  void taskThatIsQueuedBetweenTwoEvents_runsAfterTheirWholeTransaction() {
    List<Runnable> queue = new ArrayList<>();
    List<String> seen = new ArrayList<>();
    TransactionBatcher batcher =
        new TransactionBatcher(queue::add, events -> events.forEach(it -> seen.add(it.path())));

    batcher.onEvent(new ZnodeEvent(ZnodeEvent.Type.DELETED, "/a", 7));
    queue.add(() -> seen.add("the task of another thread"));
    batcher.onEvent(new ZnodeEvent(ZnodeEvent.Type.CREATED, "/b", 7));
    batcher.onEvent(new ZnodeEvent(ZnodeEvent.Type.CREATED, "/c", 8));
    queue.forEach(Runnable::run);

    assertThat(seen).containsExactly("/a", "/b", "the task of another thread", "/c");
  }
}
