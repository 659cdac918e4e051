package io.quorate.recipes.soak;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The use of resources after each round. It compares the medians of the second and the last
 * quarter. The first quarter fills the bounded caches and histories.
 */
final class Usage {
  static final int ROUNDS_MIN = 8;

  private static final double TOLERATED_GROWTH = 1.1;

  enum Resource {
    HEAP("KiB of heap", 512),
    THREADS("threads", 4),
    FILES("file descriptors", 10),
    WATCHES("watches", 10),
    ZNODES("znodes", 100),
    DISK("KiB on disk", 2048);

    private final String unit;

    /** The difference that open requests, a new leader or the time of a cleanup can make. */
    private final long noise;

    Resource(String unit, long noise) {
      this.unit = unit;
      this.noise = noise;
    }
  }

  record Series(String owner, Resource resource) {
    @Override
    public String toString() {
      return owner + ", " + resource.unit;
    }
  }

  private final Map<Series, List<Long>> samples = new LinkedHashMap<>();

  void add(String owner, Resource resource, long value) {
    samples.computeIfAbsent(new Series(owner, resource), key -> new ArrayList<>()).add(value);
  }

  List<Series> growing() {
    return samples.keySet().stream()
        .filter(
            each -> median(each, 4) > median(each, 2) * TOLERATED_GROWTH + each.resource().noise)
        .toList();
  }

  private long median(Series series, int quarter) {
    List<Long> all = samples.getOrDefault(series, List.of());
    List<Long> part = all.subList(all.size() * (quarter - 1) / 4, all.size() * quarter / 4);
    return part.stream().sorted().toList().get(part.size() / 2);
  }

  /** Returns one line for each series, with the median of each quarter. */
  String quarters() {
    StringBuilder text = new StringBuilder("The median of each quarter:\n");
    for (Series series : samples.keySet()) {
      text.append("%-30s".formatted(series));
      for (int quarter = 1; quarter <= 4; quarter++) {
        text.append(String.format(Locale.ROOT, "%,10d", median(series, quarter)));
      }
      text.append('\n');
    }
    return text.toString();
  }

  /** Returns one line for each series, with all samples. */
  List<String> lines() {
    return samples.entrySet().stream().map(each -> each.getKey() + ": " + each.getValue()).toList();
  }
}
