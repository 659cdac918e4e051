package io.quorate.recipes.queue.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Znode;
import io.quorate.data.ZnodeStat;
import io.quorate.recipes.internal.znodes.ZnodeReader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Goal: the numbers of a queue stay cheap and right for a large backlog. */
class QueueReaderTest {
  private static final long NOW = 1_000_000;

  private final Names tree = new Names();
  private final QueueReader queue = new QueueReader(tree, "/q");

  /** A tree without data, which counts the names that it returns. */
  private static final class Names implements ZnodeReader {
    final Map<String, NavigableSet<String>> folders = new HashMap<>();
    int returned;

    NavigableSet<String> of(String path) {
      return folders.computeIfAbsent(path, any -> new TreeSet<>());
    }

    @Override
    public @Nullable Znode get(String path) {
      return null;
    }

    @Override
    public @Nullable ZnodeStat stat(String path) {
      return null;
    }

    @Override
    public int childCount(String path) {
      return of(path).size();
    }

    @Override
    public List<String> children(String path) {
      return page(path, "", Integer.MAX_VALUE);
    }

    @Override
    public List<String> page(String path, String afterName, int max) {
      List<String> names = of(path).tailSet(afterName, false).stream().limit(max).toList();
      returned += names.size();
      return names;
    }
  }

  private void add(String folder, long dueMillis, int count) {
    NavigableSet<String> names = tree.of("/q/" + folder);
    for (int i = 0; i < count; i++) {
      String serial = "%019x".formatted(names.size());
      String key = "%032x".formatted(names.size());
      String prefix =
          switch (folder) {
            case "items/ready" -> "";
            case "items/behind" -> key + "." + serial + ".";
            default -> serial + ".";
          };
      names.add(
          prefix + new Ticket(Ticket.Kind.FRESH, 4, dueMillis, serial, key, null, false, 0).name());
    }
  }

  private int costWithMoreItems() {
    List.of("items/ready", "items/dead", "held").forEach(folder -> add(folder, NOW - 1, 1500));
    add("items/behind", NOW - 500, 1500);
    tree.returned = 0;
    assertThat(queue.glance(NOW).backlogMillis(NOW)).isEqualTo(500);
    return tree.returned;
  }

  @Test
  void glance_readsNoMoreNames_forALargerBacklog() {
    int cost = costWithMoreItems();

    assertThat(costWithMoreItems()).isEqualTo(cost);
  }

  @Test
  void status_isExact_unlessBothReadyAndDelayedItemsAreMany() {
    add("items/ready", NOW + 1, 30);
    add("items/ready", NOW, 2);
    assertThat(queue.status(NOW, 10))
        .extracting("ready", "delayed", "isDelayedCut")
        .containsExactly(2L, 30L, false);

    add("items/ready", NOW, 20);
    assertThat(queue.status(NOW, 10))
        .extracting("ready", "delayed", "isDelayedCut")
        .containsExactly(42L, 10L, true);
  }
}
