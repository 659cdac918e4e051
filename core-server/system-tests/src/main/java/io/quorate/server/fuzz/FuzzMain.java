package io.quorate.server.fuzz;

import com.code_intelligence.jazzer.Jazzer;
import io.quorate.server.mutant.Mutant;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs each target with Jazzer in a JVM of its own: {@code samples/bin/dev fuzz}. */
@Command(name = "samples/bin/dev fuzz")
public final class FuzzMain implements Callable<Integer> {
  /** Jazzer's exit status after an exception. */
  private static final int FOUND = 77;

  /** These checks of Jazzer forbid the sockets and files that the targets use. */
  private static final List<String> UNUSED_CHECKS =
      List.of("ServerSideRequestForgery", "FilePathTraversal");

  @Option(names = "--minutes")
  private double minutes = 1;

  @Option(names = "--input")
  private Path input;

  @Option(names = "--mutants")
  private boolean plantsFaults;

  @Parameters private List<String> names = new ArrayList<>();

  private final Map<String, Supplier<FuzzTarget>> targets = FuzzTargets.all(new LiveServer());

  private FuzzMain() {}

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new FuzzMain()).execute(arguments));
  }

  @Override
  public Integer call() throws Exception {
    if (plantsFaults) {
      targets.keySet().retainAll(FuzzMutant.ALL.stream().map(FuzzMutant::target).toList());
    }
    if (!targets.keySet().containsAll(names) || (input != null && names.size() != 1)) {
      System.err.printf(
          "Expected targets from %s, and only one with --input, but found %s.%n",
          targets.keySet(), names);
      return CommandLine.ExitCode.USAGE;
    }
    if (input != null) {
      boolean isAccepted =
          JazzerEntry.run(targets.get(names.get(0)).get(), Files.readAllBytes(input));
      System.out.println(isAccepted ? "PASS, accepted" : "PASS, refused as documented");
      return 0;
    }
    boolean passes = true;
    for (String name : names.isEmpty() ? targets.keySet() : names) {
      passes &= plantsFaults ? findsMutants(name) : findsNothing(name);
    }
    System.out.println(passes ? "PASS" : "FAIL");
    return passes ? 0 : 1;
  }

  private boolean findsNothing(String name) throws Exception {
    Path directory = Path.of("target", "fuzz", name);
    int status = fuzz(name, directory, Mutant::javaWithout, "--keep_going=10");
    List<String> log = logIn(directory);
    List<String> findings =
        log.stream().filter(line -> line.contains("Test unit written to")).toList();
    // With --keep_going, Jazzer exits with 0 despite its findings.
    boolean passes = status == 0 && findings.isEmpty();
    if (passes && casesAt("DONE", log) <= casesAt("INITED", log)) {
      System.out.println(name + " has had no time for a new input. Allow more --minutes.");
      return false;
    }
    System.out.printf(
        "%-18s %s%n",
        name, passes ? lastWith(log, "DONE") : "FAIL, see " + directory.resolve("log"));
    findings.forEach(
        line ->
            System.out.printf(
                "  replay: samples/bin/dev fuzz %s --input %s%n",
                name, line.substring(line.lastIndexOf(' ') + 1)));
    return passes;
  }

  private boolean findsMutants(String name) throws Exception {
    boolean findsAll = true;
    for (FuzzMutant each : FuzzMutant.ALL) {
      if (each.target().equals(name)) {
        Path directory = Files.createTempDirectory("fuzz");
        Path classes = each.mutant().compile(directory);
        int status =
            fuzz(
                name, directory, command -> each.mutant().java(classes, command), "--keep_going=1");
        String exception = lastWith(logIn(directory), "== Java Exception");
        boolean isFound = status == FOUND && exception.contains(each.symptom());
        System.out.printf(
            "%-24s %s%n",
            each.mutant(), isFound ? exception : "NOT FOUND, see " + directory.resolve("log"));
        findsAll &= isFound;
      }
    }
    return findsAll;
  }

  /**
   * Runs Jazzer, and returns its exit status. Its corpus stays in the directory for the next run.
   */
  private int fuzz(
      String name, Path directory, Function<List<String>, ProcessBuilder> java, String option)
      throws Exception {
    Path corpus = Files.createDirectories(directory.resolve("corpus"));
    List<byte[]> seeds = targets.get(name).get().seeds();
    for (int i = 0; i < seeds.size(); i++) {
      Files.write(corpus.resolve("seed-" + i), seeds.get(i));
    }
    List<String> command =
        List.of(
            "-D" + JazzerEntry.PROPERTY + "=" + name,
            "-XX:+UseSerialGC",
            "-XX:-OmitStackTraceInFastThrow",
            Jazzer.class.getName(),
            "--target_class=" + JazzerEntry.class.getName(),
            "--instrumentation_includes=" + observedBy(name),
            "--custom_hook_includes=" + observedBy(name),
            "--disabled_hooks="
                + UNUSED_CHECKS.stream()
                    .map(check -> "com.code_intelligence.jazzer.sanitizers." + check)
                    .collect(Collectors.joining(File.pathSeparator)),
            "--reproducer_path=" + directory,
            option,
            "-artifact_prefix=" + directory + File.separator,
            "-max_total_time=" + Math.max(1, Math.round(minutes * 60)),
            // The first case also pays for the instrumentation of its classes.
            "-timeout=300",
            "-report_slow_units=300",
            corpus.toString());
    return java.apply(command).redirectOutput(directory.resolve("log").toFile()).start().waitFor();
  }

  /** Returns the classes whose coverage guides Jazzer. */
  private static String observedBy(String target) {
    return switch (target) {
      // Instrumenting a whole live server would stall it until its sessions are lost.
      case "http", "dns" -> "io.quorate.server." + target + ".**";
      default ->
          String.join(
              File.pathSeparator, "io.quorate.**", "org.yaml.**", "com.fasterxml.jackson.core.**");
    };
  }

  private static List<String> logIn(Path directory) throws IOException {
    return Files.readAllLines(directory.resolve("log"), StandardCharsets.ISO_8859_1);
  }

  /** Reads the number of cases from a line of the log, such as "#12 INITED". */
  private static long casesAt(String event, List<String> log) {
    return Long.parseLong(
        lastWith(log, "\t" + event).replaceFirst("#(\\d+).*", "$1").replaceFirst("^$", "0"));
  }

  private static String lastWith(List<String> log, String text) {
    return log.stream().filter(line -> line.contains(text)).reduce("", (earlier, later) -> later);
  }
}
