package io.quorate.samples.traffic;

import io.quorate.server.cli.launcher.Directories;
import io.quorate.server.process.ServerProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine;

/** The command {@code samples/bin/dev traffic}. See {@code docs/failed-calls.md}. */
@CommandLine.Command(name = "samples/bin/dev traffic")
public final class TrafficMain implements Callable<Integer> {
  private static final Path DIRECTORY = Path.of("samples/traffic/target/run").toAbsolutePath();

  enum Side {
    QUORATE,
    UNPROTECTED,
    EUREKA,
    EUREKA_TUNED;

    Registry registry(Path directory) throws IOException {
      return switch (this) {
        case QUORATE, UNPROTECTED -> new QuorateRegistry(directory);
        case EUREKA -> new EurekaRegistry(directory, "eureka");
        case EUREKA_TUNED -> new EurekaRegistry(directory, "eureka,tuned");
      };
    }

    boolean accepts(Result result) {
      return switch (this) {
        case QUORATE -> result.violations().isEmpty();
        case UNPROTECTED -> !result.violations().isEmpty();
        case EUREKA, EUREKA_TUNED -> true;
      };
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  @CommandLine.Option(names = "--sides", split = ",", paramLabel = "SIDE")
  private EnumSet<Side> sides = EnumSet.allOf(Side.class);

  @CommandLine.Parameters(paramLabel = "CASE")
  private EnumSet<Fault> faults = EnumSet.allOf(Fault.class);

  private TrafficMain() {}

  public static void main(String[] args) {
    ServerProcesses.killAllAtExit();
    System.exit(new CommandLine(new TrafficMain()).execute(args));
  }

  @Override
  public Integer call() {
    System.out.println("The logs are in " + DIRECTORY);
    Map<Side, CompletableFuture<Map<Fault, Result>>> runs = new EnumMap<>(Side.class);
    for (Side side : sides) {
      runs.put(
          side, CompletableFuture.supplyAsync(() -> run(side), task -> new Thread(task).start()));
    }
    StringBuilder table = new StringBuilder("| Failed calls |");
    sides.forEach(side -> table.append(" " + side + " |"));
    table.append("\n|" + " --- |".repeat(sides.size() + 1));
    List<String> unexpected = new ArrayList<>();
    for (Fault fault : faults) {
      table.append("\n| " + fault + " |");
      runs.forEach(
          (side, run) -> {
            Result result = run.join().get(fault);
            table.append(" " + (result == null ? "no result" : result.summary()) + " |");
            if (result == null || !side.accepts(result)) {
              unexpected.add(side + " " + fault);
            }
          });
    }
    System.out.printf("%n%s%n%n%s%n", table, unexpected.isEmpty() ? "PASS" : "FAIL: " + unexpected);
    return unexpected.isEmpty() ? 0 : 1;
  }

  private Map<Fault, Result> run(Side side) {
    Map<Fault, Result> results = new EnumMap<>(Fault.class);
    try {
      Path directory = Files.createDirectories(DIRECTORY.resolve(side.toString()));
      Directories.delete(directory);
      Files.createDirectories(directory);
      try (Deployment deployment = new Deployment(directory, side.registry(directory))) {
        for (Fault fault : faults) {
          Result result =
              deployment.run(
                  fault, side == Side.UNPROTECTED ? Weakness.against(fault) : Weakness.NONE);
          results.put(fault, result);
          System.out.printf(
              "%-13s %-16s failed: %s (%s)%n",
              side, fault, result.summary(), result.failuresByClient());
          if (!side.accepts(result)) {
            result.violations().stream().limit(5).forEach(call -> System.out.println("  " + call));
          }
        }
      }
    } catch (Exception | AssertionError e) {
      System.out.println("The side " + side + " has stopped: " + e);
    }
    return results;
  }
}
