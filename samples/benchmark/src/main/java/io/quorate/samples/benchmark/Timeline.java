package io.quorate.samples.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.server.cli.launcher.Directories;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Shows when each step of a write happens in the client and the three servers. It relies on {@link
 * System#nanoTime} being one clock for all processes of a machine.
 */
final class Timeline {
  static final List<Workload> WORKLOADS =
      Workload.ALL.stream().filter(each -> each.group == Workload.Group.ONE_WRITE).toList();

  private static final int PROCESSES = 4;
  private static final int WARM_UP_ROUNDS = 15;
  private static final int TIMEOUT_MILLIS = 60_000;

  /** One record of a {@link Probe}. */
  record Event(long nanos, String process, String thread, String text) {}

  /** A row of the table. A process can do the same step several times in one write. */
  private record Step(String process, String thread, String text, int repetition) {}

  /** The time since the call, and since the previous step of the same process. */
  private record Time(long sinceCall, long sincePrevious) {}

  private Timeline() {}

  /** Starts a side with probes, and returns the table of its first and its later writes. */
  static String of(Workload workload, Side side, Path directory, Setup setup, long millis)
      throws IOException, InterruptedException {
    if (!WORKLOADS.contains(workload)) {
      throw new IllegalArgumentException(
          "--timeline takes write-leader or write-follower, found " + workload.id);
    }
    Path probes = directory.resolve("probes");
    Directories.delete(probes);
    List<Socket> reporters = new ArrayList<>();
    try (ServerSocket listening = new ServerSocket(0, PROCESSES, InetAddress.getLoopbackAddress());
        Processes processes =
            new Processes(directory.resolve("processes"), setup.withProbes(probes))) {
      MethodProbes.write(side, probes, listening.getLocalPort());
      processes.run(workload, side, 1, millis);
      listening.setSoTimeout(TIMEOUT_MILLIS);
      while (reporters.size() < PROCESSES) {
        reporters.add(listening.accept());
      }
      Map<String, String> names = names(processes.ensemble(side));
      List<Event> cold = fetch(reporters, names);
      for (int round = 0; round < WARM_UP_ROUNDS; round++) {
        processes.run(workload, side, -round, millis);
        fetch(reporters, names);
      }
      processes.run(workload, side, 2, millis);
      return table(side.title + ": " + workload.title, cold, fetch(reporters, names));
    } finally {
      for (Socket each : reporters) {
        each.close();
      }
    }
  }

  /** Returns the roles of the servers by process id. A client at a follower uses follower 1. */
  private static Map<String, String> names(Ensemble ensemble) throws IOException {
    List<String> pids = new ArrayList<>(List.of(ensemble.pids().split(" ", -1)));
    String leader = pids.remove(ensemble.leader());
    return Map.of(leader, "leader", pids.get(0), "follower 1", pids.get(1), "follower 2");
  }

  private static List<Event> fetch(List<Socket> reporters, Map<String, String> names)
      throws IOException {
    List<Event> events = new ArrayList<>();
    for (Socket reporter : reporters) {
      reporter.getOutputStream().write(1);
      BufferedReader lines =
          new BufferedReader(new InputStreamReader(reporter.getInputStream(), UTF_8));
      String process = names.getOrDefault(nextLine(lines), "client");
      String message = "";
      for (String line = nextLine(lines); !line.isEmpty(); line = nextLine(lines)) {
        String[] fields = line.split("\t", -1);
        message = fields[3].isEmpty() ? message : fields[3];
        events.add(
            new Event(
                Long.parseLong(fields[0]),
                process,
                kindOf(fields[1]),
                fields[2].replace(MethodProbes.MESSAGE, message)));
      }
    }
    return events;
  }

  /** Removes numbers and addresses from a name, so that the threads of a pool count as one. */
  private static String kindOf(String thread) {
    return thread.replaceAll("[:(\\[/].*|\\d|quorate", "").replaceAll("^-+|-+$", "");
  }

  private static String nextLine(BufferedReader lines) throws IOException {
    String line = lines.readLine();
    if (line == null) {
      throw new IOException("a process of the timeline has ended");
    }
    return line;
  }

  /** Returns the medians of the steps that occur in most writes, in the order of their times. */
  static String table(String title, List<Event> coldEvents, List<Event> warmEvents) {
    Map<Step, List<Time>> cold = steps(coldEvents, NetworkWorkloads.COLD_OPERATIONS);
    Map<Step, List<Time>> warm = steps(warmEvents, Integer.MAX_VALUE);
    List<List<String>> rows =
        Stream.concat(warm.keySet().stream(), cold.keySet().stream())
            .distinct()
            .sorted(
                Comparator.comparingDouble(
                    step -> micros(warm.getOrDefault(step, cold.get(step)), Time::sinceCall)))
            .map(
                step ->
                    List.of(
                        cell(warm.get(step)),
                        cell(cold.get(step)),
                        step.process(),
                        step.thread(),
                        step.text()))
            .toList();
    return Tables.markdown(
        title,
        List.of("warm, microseconds", "cold, microseconds", "process", "thread", "step"),
        rows);
  }

  private static Map<Step, List<Time>> steps(List<Event> events, int writesMax) {
    Map<Step, List<Time>> steps = new HashMap<>();
    List<Event> write = new ArrayList<>();
    int writes = 0;
    for (Event event : events.stream().sorted(Comparator.comparingLong(Event::nanos)).toList()) {
      if (event.text().equals(MethodProbes.BEGIN)) {
        write.clear();
      }
      write.add(event);
      if (event.text().equals(MethodProbes.END) && writes < writesMax) {
        writes++;
        add(write, steps);
      }
    }
    int half = writes / 2;
    steps.values().removeIf(times -> times.size() <= half);
    return steps;
  }

  private static void add(List<Event> write, Map<Step, List<Time>> steps) {
    long begin = write.get(0).nanos();
    Map<String, Long> previous = new HashMap<>();
    Map<List<String>, Integer> repetitions = new HashMap<>();
    for (Event event : write) {
      int repetition =
          repetitions.merge(
              List.of(event.process(), event.thread(), event.text()), 1, Integer::sum);
      steps
          .computeIfAbsent(
              new Step(event.process(), event.thread(), event.text(), repetition),
              step -> new ArrayList<>())
          .add(
              new Time(
                  event.nanos() - begin,
                  event.nanos() - previous.getOrDefault(event.process(), begin)));
      previous.put(event.process(), event.nanos());
    }
  }

  private static String cell(List<Time> times) {
    return times == null
        ? " ".repeat(14)
        : String.format(
            Locale.ROOT,
            "%5.0f (%+6.0f)",
            micros(times, Time::sinceCall),
            micros(times, Time::sincePrevious));
  }

  private static double micros(List<Time> times, ToLongFunction<Time> nanos) {
    return Results.median(times.stream().map(each -> nanos.applyAsLong(each) / 1e3).toList());
  }
}
