package io.quorate.recipes.group;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.quorate.Quorate;
import io.quorate.recipes.internal.EnsembleFixture;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Goal: the work for an item does not grow with the number of items. */
@Isolated("It counts the allocations of all threads.")
class PartitionerGrowthTest extends EnsembleFixture {
  @Test
  void tenTimesTheItems_costTheSameForEachItem() throws InterruptedException {
    long few = bytesPerItem(300);

    assertThat(bytesPerItem(3_000)).isLessThan(2 * few);
  }

  private long bytesPerItem(int count) throws InterruptedException {
    Quorate quorate = Quorate.on(client("of-" + count));
    try (SetPartitioner member = quorate.partitioner(path + "/" + count, "a")) {
      get(member.setItemsAsync(IntStream.range(0, count).mapToObj(i -> "shard-" + i).toList()));
      Map<Long, Long> before = allocations();
      member.rebalanceAfter(Duration.ZERO).start().await(LONG);
      Map<Long, Long> after = allocations();
      after.replaceAll((thread, bytes) -> bytes - before.getOrDefault(thread, 0L));
      return after.values().stream().mapToLong(it -> Math.max(0, it)).sum() / count;
    }
  }

  private static Map<Long, Long> allocations() {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    Map<Long, Long> bytes = new HashMap<>();
    for (long thread : threads.getAllThreadIds()) {
      bytes.put(thread, threads.getThreadAllocatedBytes(thread));
    }
    return bytes;
  }
}
