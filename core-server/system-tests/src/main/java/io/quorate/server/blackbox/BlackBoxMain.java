package io.quorate.server.blackbox;

import io.quorate.server.blackbox.BlackBox.Size;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The command line: {@code samples/bin/dev blackbox --help}. */
public final class BlackBoxMain {
  private static final String USAGE =
      """
      blackbox [--minutes M] [--seed S] [--clients N] [--session MS] [--faults LIST] [--net KIND] [--dir DIR]
        --minutes  of faults, default 5; beginning, end and verdict come on top
        --seed     what faults and calls follow from, default random and printed
        --clients  default 6
        --session  timeout of their sessions, ms, default 3000
        --faults   only these, between commas, by the names that a run prints; default all
        --net      wires: what passes between processes goes through this one, which cuts it (default);
                   namespaces: each server has a network of its own, Linux only, see docs/testing.md
        --dir      where the servers live, default a new temporary directory
      Exit status: 0 all is as promised, 1 something is not, 2 wrong arguments.
      """;

  private BlackBoxMain() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    Map<String, String> options =
        new TreeMap<>(
            Map.of(
                "--minutes",
                "5",
                "--seed",
                "",
                "--clients",
                "6",
                "--session",
                "3000",
                "--faults",
                "",
                "--net",
                "wires",
                "--dir",
                ""));
    for (int i = 0; i < arguments.length; i += 2) {
      if (i + 1 == arguments.length || options.replace(arguments[i], arguments[i + 1]) == null) {
        System.err.print(USAGE);
        System.exit(2);
      }
    }
    String wanted = options.get("--seed");
    long seed = wanted.isEmpty() ? System.nanoTime() : Long.decode(wanted);
    String given = options.get("--dir");
    Path directory =
        given.isEmpty() ? Files.createTempDirectory("quorate-blackbox") : Path.of(given);
    System.out.println("seed " + seed + ", servers in " + directory);
    String faults = options.get("--faults");
    Size size =
        new Size(
            Duration.ofSeconds((long) (60 * Double.parseDouble(options.get("--minutes")))),
            Integer.parseInt(options.get("--clients")),
            Duration.ofMillis(Long.parseLong(options.get("--session"))),
            faults.isEmpty() ? List.of() : List.of(faults.split(",")),
            options.get("--net").equals("namespaces"));
    List<String> problems = new BlackBox(System.out, directory, size, seed).run();
    problems.forEach(System.out::println);
    System.out.println(problems.isEmpty() ? "PASS" : "FAIL");
    System.exit(problems.isEmpty() ? 0 : 1);
  }
}
