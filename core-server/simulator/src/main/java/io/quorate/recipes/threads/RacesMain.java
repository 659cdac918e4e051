package io.quorate.recipes.threads;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Runs each race under Fray, in a JVM of its own. The script {@code samples/bin/dev races} prepares
 * Fray and describes the arguments.
 */
public final class RacesMain {
  private static final List<Class<?>> CLASSES =
      List.of(LockRaces.class, ClientRaces.class, CopyRaces.class);

  private static final int START_SECONDS = 60;
  private static final int SECONDS_PER_SCHEDULE = 2;

  /** Has Fray's libraries, and a copy of the JDK with its hooks. */
  private final Path fray = Path.of("target", "fray").toAbsolutePath();

  private final SortedMap<String, Class<?>> races = new TreeMap<>();
  private final List<String> chosen = new ArrayList<>();
  private int schedules = 1_000;
  private boolean plantsFaults;
  private boolean replays;

  private RacesMain(Iterator<String> arguments) {
    for (Class<?> type : CLASSES) {
      Stream.of(type.getDeclaredMethods())
          .filter(method -> Modifier.isPublic(method.getModifiers()))
          .forEach(method -> races.put(method.getName(), type));
    }
    while (arguments.hasNext()) {
      String next = arguments.next();
      switch (next) {
        case "--schedules" ->
            schedules = Integer.parseInt(arguments.hasNext() ? arguments.next() : "");
        case "--mutants" -> plantsFaults = true;
        case "--replay" -> replays = true;
        default -> chosen.add(next);
      }
    }
    if (schedules < 1) {
      throw new IllegalArgumentException(
          "Expected at least one schedule, but found " + schedules + ".");
    }
    if (plantsFaults) {
      races.keySet().retainAll(RaceMutant.ALL.stream().map(RaceMutant::race).toList());
    }
    if (!races.keySet().containsAll(chosen)) {
      throw new IllegalArgumentException(
          "Expected races from " + races.keySet() + ", but found " + chosen + ".");
    }
  }

  public static void main(String[] arguments) throws IOException, InterruptedException {
    RacesMain main = new RacesMain(List.of(arguments).iterator());
    boolean passes = true;
    for (String race : main.chosen.isEmpty() ? main.races.keySet() : main.chosen) {
      passes &= main.plantsFaults ? main.findsMutants(race) : main.findsNothing(race);
    }
    System.out.println(passes ? "PASS" : "FAIL");
    System.exit(passes ? 0 : 1);
  }

  private boolean findsNothing(String race) throws IOException, InterruptedException {
    Path report = fray.resolve("reports").resolve(race);
    String log = run(race, List.of(), report);
    boolean passes = log.contains("Run finished") && !log.contains("Error");
    System.out.printf(
        "%-28s %s%n", race, passes ? summaryOf(log) : "FAIL, see " + report.resolve("fray.log"));
    return passes;
  }

  private boolean findsMutants(String race) throws IOException, InterruptedException {
    boolean findsAll = true;
    for (RaceMutant each : RaceMutant.ALL) {
      if (each.race().equals(race)) {
        Path work = Files.createTempDirectory("races");
        String log =
            run(race, List.of(each.mutant().compile(work).toString()), work.resolve("report"));
        boolean isFound = log.contains("AssertionError") || log.contains("AssertionFailedError");
        System.out.printf(
            "%-28s %s. %s%n", each.mutant(), isFound ? "found" : "NOT FOUND", summaryOf(log));
        findsAll &= isFound;
      }
    }
    return findsAll;
  }

  private static String summaryOf(String log) {
    return log.substring(log.lastIndexOf(']') + 1).replace(": Run finished.", "").strip();
  }

  /** Returns Fray's log, which is empty if Fray has not started. */
  private String run(String race, List<String> firstClasses, Path report)
      throws IOException, InterruptedException {
    List<String> classPath = new ArrayList<>(firstClasses);
    classPath.add(System.getProperty("java.class.path"));
    classPath.add(fray.resolve("lib/*").toString());
    List<String> command =
        new ArrayList<>(
            List.of(
                fray.resolve("jdk/bin/java").toString(),
                "-ea",
                "-Xmx1g",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-agentpath:" + fray.resolve("libjvmti.so"),
                "-javaagent:" + fray.resolve("lib/fray-instrumentation-agent.jar"),
                "-cp",
                String.join(File.pathSeparator, classPath),
                "org.pastalab.fray.core.MainKt",
                "--clazz=" + races.get(race).getName(),
                "--method=" + race,
                "--iter=" + schedules,
                "--timeout=" + Integer.MAX_VALUE,
                "--output=" + report,
                "--network-delegate-type=none",
                "--no-reset-class-loader",
                "--no-ignore-timed-block",
                "--no-exit-on-bug",
                "--abort-thread-after-main-exit"));
    command.addAll(
        replays
            ? List.of("--scheduler=replay", "--path-to-scheduler=" + report.resolve("recording"))
            : List.of("--scheduler=pos"));
    Path log = report.resolve("fray.log");
    Files.deleteIfExists(log);
    Process process =
        new ProcessBuilder(command)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    // Fray reports a deadlock, but not threads that spin for ever.
    if (!process.waitFor(
        START_SECONDS + (long) schedules * SECONDS_PER_SCHEDULE, TimeUnit.SECONDS)) {
      process.destroyForcibly().waitFor();
      System.err.println(race + " has not ended in time.");
    }
    return Files.exists(log) ? Files.readString(log) : "";
  }
}
