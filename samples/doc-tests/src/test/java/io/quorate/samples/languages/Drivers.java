package io.quorate.samples.languages;

import io.quorate.samples.clients.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Processes that run commands with the libraries: Python with threads, Python with asyncio, and
 * Node. A command begins with a name, which also begins each line of its output. Each driver
 * replaces "@" by its own folder.
 */
record Drivers(List<Driver> each) {
  static final Path SOURCES = Path.of("src/test/drivers").toAbsolutePath();

  /**
   * @param unclaimed the output for which no test has waited yet
   */
  record Driver(String name, String folder, Program program, List<String> unclaimed) {
    void send(String command) throws IOException {
      program.tell(command.replace("@", folder));
    }

    /** Waits for a line that begins with a match, and returns it. */
    String await(String regex) throws InterruptedException {
      String wanted = regex.replace("@", folder) + "(\\W.*)?";
      for (int i = 0; ; i++) {
        try {
          if (i == unclaimed.size()) {
            unclaimed.addAll(program.awaitLine(""));
          }
        } catch (AssertionError e) {
          throw new AssertionError("Expected %s from %s: %s".formatted(regex, name, unclaimed), e);
        }
        if (unclaimed.get(i).matches(wanted)) {
          return unclaimed.remove(i);
        }
        if (unclaimed.get(i).matches(regex.split(" ", 2)[0] + " (failed .*|ended)")) {
          throw new AssertionError("Expected %s from %s: %s".formatted(regex, name, unclaimed));
        }
      }
    }

    /** Waits for a line that ends with a token, and returns the token. */
    long awaitToken(String regex) throws InterruptedException {
      return Long.parseLong(await(regex).replaceAll(".* ", ""));
    }

    /** Runs a command to its successful end. */
    void run(String command) throws IOException, InterruptedException {
      new Drivers(List.of(this)).run(command);
    }
  }

  static Drivers start(Examples examples, String parent) throws IOException {
    List<Driver> all = new ArrayList<>();
    for (String name : List.of("threads", "asyncio", "node")) {
      Language language = name.equals("node") ? Language.NODE : Language.PYTHON;
      Program program = examples.start(language, SOURCES.resolve("driver" + language.suffix), name);
      all.add(new Driver(name, parent + "/" + name, program, new ArrayList<>()));
    }
    return new Drivers(all);
  }

  Drivers only(String... names) {
    return new Drivers(each.stream().filter(it -> List.of(names).contains(it.name())).toList());
  }

  List<Program> programs() {
    return each.stream().map(Driver::program).toList();
  }

  Drivers send(String command) throws IOException {
    for (Driver driver : each) {
      driver.send(command);
    }
    return this;
  }

  Drivers await(String regex) throws InterruptedException {
    for (Driver driver : each) {
      driver.await(regex);
    }
    return this;
  }

  /** Runs a command to its successful end. */
  Drivers run(String command) throws IOException, InterruptedException {
    return send("run " + command).await("run ended");
  }
}
