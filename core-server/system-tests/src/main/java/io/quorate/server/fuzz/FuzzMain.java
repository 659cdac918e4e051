package io.quorate.server.fuzz;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** The command line: {@code samples/bin/dev fuzz --help}. */
public final class FuzzMain {
  private static final String USAGE =
      """
      fuzz [--minutes M] [--seed S] [--target NAME] [--case C]
        --minutes  for all targets together, default 5
        --seed     what the cases follow from, default 1
        --target   only this one; without it all take turns
        --case     only this case of --target, as a finding prints it, with its stack trace
      Exit status: 0 no findings, 1 findings, 2 wrong arguments.
      """;

  private static final long SLICE_NANOS_MAX = TimeUnit.SECONDS.toNanos(20);

  private FuzzMain() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    int status;
    try (LiveServer server = new LiveServer()) {
      List<FuzzTarget> all = new ArrayList<>(FuzzTargets.all());
      all.addAll(server.targets());
      status = run(arguments, all);
    }
    System.exit(status);
  }

  private static int run(String[] arguments, List<FuzzTarget> all) throws InterruptedException {
    TreeMap<String, String> options = new TreeMap<>();
    for (int i = 0; i + 1 < arguments.length; i += 2) {
      options.put(arguments[i], arguments[i + 1]);
    }
    List<FuzzTarget> targets = new ArrayList<>(all);
    String only = options.remove("--target");
    String onlyCase = options.remove("--case");
    double minutes = Double.parseDouble(options.getOrDefault("--minutes", "5"));
    long seed = Long.decode(options.getOrDefault("--seed", "1"));
    options.remove("--minutes");
    options.remove("--seed");
    if (only != null) {
      targets.removeIf(target -> !target.name().equals(only));
    }
    boolean wrong =
        arguments.length % 2 != 0 || !options.isEmpty() || (onlyCase != null && only == null);
    if (wrong || targets.isEmpty()) {
      System.err.print(USAGE);
      all.forEach(target -> System.err.println("  target " + target.name()));
      return 2;
    }
    if (onlyCase != null) {
      return replay(targets.get(0), Long.parseUnsignedLong(onlyCase.substring(2), 16));
    }
    return new FuzzMain().run(targets, seed, (long) (minutes * 60e9));
  }

  private static int replay(FuzzTarget target, long caseSeed) throws InterruptedException {
    Fuzzer fuzzer = new Fuzzer(target);
    fuzzer.runOne(caseSeed);
    for (Finding finding : fuzzer.findings()) {
      finding.problem().printStackTrace();
      return 1;
    }
    System.out.println(fuzzer.taken() > 0 ? "PASS, taken" : "PASS, refused as documented");
    return 0;
  }

  /** Gives each target a time slice in turn, until the time is over. */
  private int run(List<FuzzTarget> targets, long seed, long nanos) throws InterruptedException {
    long begun = System.nanoTime();
    long slice = Math.min(SLICE_NANOS_MAX, nanos / targets.size());
    List<Fuzzer> fuzzers = targets.stream().map(Fuzzer::new).toList();
    TreeMap<String, Finding> printed = new TreeMap<>();
    for (long round = 0; System.nanoTime() - begun < nanos; round++) {
      for (int i = 0; i < fuzzers.size() && System.nanoTime() - begun < nanos; i++) {
        Fuzzer fuzzer = fuzzers.get(i);
        long end = Math.min(System.nanoTime() + slice, begun + nanos);
        fuzzer.run(31 * seed + round, () -> System.nanoTime() < end);
        System.out.printf(
            Locale.ROOT,
            "%6.1f min  %-18s %,11d taken %,11d refused %3d findings%n",
            (System.nanoTime() - begun) / 60e9,
            targets.get(i).name(),
            fuzzer.taken(),
            fuzzer.refused(),
            fuzzer.findings().size());
        for (Finding finding : fuzzer.findings()) {
          if (printed.put(finding.kind(), finding) == null) {
            System.out.println(finding);
          }
        }
      }
    }
    System.out.println(printed.isEmpty() ? "PASS" : "FAIL: " + printed.size() + " findings");
    return printed.isEmpty() ? 0 : 1;
  }
}
