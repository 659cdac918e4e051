package io.quorate.samples.benchmark;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/**
 * The results of a benchmark, as stored in its JSON file.
 *
 * @param conditions the day, the commit, the machine and the settings
 * @param roundTripNanos between the servers of the workloads with a network; 0 if none has run
 * @param workloads in the order of {@link Workload#ALL}
 */
record Results(String conditions, long roundTripNanos, List<Result> workloads) {
  private static final ObjectMapper JSON =
      new ObjectMapper().enable(SerializationFeature.INDENT_OUTPUT);

  /**
   * The results of one workload.
   *
   * @param rounds of each side; the same round of all sides ran at about the same time
   */
  record Result(String workload, Map<Side, List<Measured>> rounds) {

    double median(Side side, ToDoubleFunction<Measured> value) {
      return Results.median(rounds.get(side).stream().map(value::applyAsDouble).toList());
    }

    /** Returns the median of a side, in the unit of the workload. */
    double figure(Side side) {
      return median(side, Workload.of(workload).group.unit::of);
    }

    String print(Side side) {
      return Workload.of(workload).group.unit.print(figure(side));
    }

    /** Returns for each round how much better Quorate is than another side. */
    List<Double> ratios(Side other) {
      Workload.Group group = Workload.of(workload).group;
      List<Double> ratios = new ArrayList<>();
      for (int i = 0; i < rounds.get(group.subject()).size(); i++) {
        ratios.add(group.unit.ratio(rounds.get(group.subject()).get(i), rounds.get(other).get(i)));
      }
      return ratios;
    }
  }

  static double median(List<Double> values) {
    List<Double> sorted = values.stream().sorted().toList();
    int middle = sorted.size() / 2;
    return sorted.size() % 2 == 1
        ? sorted.get(middle)
        : (sorted.get(middle - 1) + sorted.get(middle)) / 2;
  }

  static Results read(Path file) throws IOException {
    return JSON.readValue(file.toFile(), Results.class);
  }

  void write(Path file) throws IOException {
    JSON.writeValue(file.toFile(), this);
  }

  Optional<Result> find(String workload) {
    return workloads.stream().filter(each -> each.workload().equals(workload)).findFirst();
  }

  Results withRoundTrip(long nanos) {
    return new Results(conditions, nanos, workloads);
  }

  /** Returns these results with a new one, which replaces an older one of the same workload. */
  Results with(Result result) {
    List<Result> all = new ArrayList<>(workloads);
    all.removeIf(each -> each.workload().equals(result.workload()));
    all.add(result);
    all.sort(Comparator.comparing(each -> Workload.ALL.indexOf(Workload.of(each.workload()))));
    return new Results(conditions, roundTripNanos, all);
  }
}
