package io.quorate.samples.compatibility;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Runs independent scenarios, two at a time. A failure does not stop the others. */
final class Scenarios {
  /** Uses one example, and throws if it does not work. */
  interface Scenario {
    void run(Programs programs) throws Exception;
  }

  private final Path directory;
  private final Map<String, Scenario> scenarios = new TreeMap<>();

  Scenarios(Path directory) {
    this.directory = directory;
  }

  void add(String name, Scenario scenario) {
    scenarios.put(name, scenario);
  }

  Set<String> names() {
    return scenarios.keySet();
  }

  /** Runs each scenario in a directory of its own, and returns the failures by name. */
  Map<String, String> run() throws InterruptedException {
    Map<String, String> failures = new ConcurrentHashMap<>();
    List<Callable<Object>> tasks = new ArrayList<>();
    scenarios.forEach(
        (name, scenario) ->
            tasks.add(
                Executors.callable(
                    () -> {
                      try (var programs = new Programs(Files.createTempDirectory(directory, ""))) {
                        scenario.run(programs);
                      } catch (Throwable failure) {
                        failures.put(name, failure.toString());
                      }
                    })));
    ExecutorService threads = Executors.newFixedThreadPool(2);
    try {
      threads.invokeAll(tasks);
    } finally {
      threads.shutdownNow();
    }
    return failures;
  }
}
