package io.quorate.samples.jobs;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.recipes.group.OwnedItem;
import io.quorate.recipes.group.SetPartitioner;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** Two workers divide six shards. Then a third one joins, and the first one leaves. */
public final class PartitionSample {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final List<String> SHARDS = List.of("s1", "s2", "s3", "s4", "s5", "s6");

  public static void main(String... args) throws InterruptedException {
    try (SampleEnsemble ensemble = SampleEnsemble.of(args);
        QuorateClient one = ensemble.client("worker-1");
        QuorateClient two = ensemble.client("worker-2");
        QuorateClient three = ensemble.client("worker-3")) {
      new PartitionSample(System.out::println).run(one, two, three);
    }
  }

  private final Consumer<String> out;

  PartitionSample(Consumer<String> out) {
    this.out = out;
  }

  void run(QuorateClient one, QuorateClient two, QuorateClient three) throws InterruptedException {
    try (SetPartitioner first = divide(one, "worker-1");
        SetPartitioner second = divide(two, "worker-2")) {
      tell(first, second);
      try (SetPartitioner third = divide(three, "worker-3")) {
        tell(first, second, third);
        first.close();
        tell(second, third);
      }
    }
  }

  private static SetPartitioner divide(QuorateClient client, String id)
      throws InterruptedException {
    SetPartitioner member =
        Quorate.on(client)
            .partitioner("/jobs/shards", id)
            .onTaken(item -> {}) // here the work for item.name() is begun,
            .onGivenUp(item -> {}) // and ended here: the item waits for it
            .start();
    member.setItems(SHARDS);
    member.await(TIMEOUT);
    return member;
  }

  /** What each of them owns, once all agree how many they are. */
  private void tell(SetPartitioner... members) throws InterruptedException {
    for (SetPartitioner member : members) {
      SampleEnsemble.until(
          "even shares", () -> member.owned().size() == SHARDS.size() / members.length);
    }
    StringBuilder line = new StringBuilder("shards    ");
    for (SetPartitioner member : members) {
      line.append(member.id())
          .append(' ')
          .append(member.owned().stream().map(OwnedItem::name).toList())
          .append(' ');
    }
    out.accept(line.toString().strip());
  }
}
