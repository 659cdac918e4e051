package io.quorate.server.zookeeper.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorate.server.config.ConfigException;
import io.quorate.server.config.ConfigProblem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The shell scripts beside a {@code zoo.cfg} that give ZooKeeper its system properties. They often
 * turn authentication on. Quorate does not run them, so it refuses to start without their settings.
 */
final class StartScripts {
  /** The last one is Debian's. */
  private static final List<String> NAMES = List.of("java.env", "zookeeper-env.sh", "environment");

  private static final Pattern OPTION = Pattern.compile("-D([\\w.]+)=");

  private StartScripts() {}

  /** Returns a problem for each system property in the scripts that the server would miss. */
  static List<ConfigProblem> check(Path zooCfg, Predicate<String> isMissing) {
    List<ConfigProblem> problems = new ArrayList<>();
    for (String name : NAMES) {
      Path script = zooCfg.resolveSibling(name);
      int number = 0;
      for (String line : linesOf(script)) {
        number++;
        Matcher option = OPTION.matcher(line.strip().startsWith("#") ? "" : line);
        while (option.find()) {
          if (isMissing.test(option.group(1))) {
            problems.add(
                new ConfigProblem(
                    script.toString(),
                    number,
                    "-D" + option.group(1),
                    "the same setting in zoo.cfg or in the variable SERVER_JVMFLAGS",
                    "it only in this script, which Quorate does not run"));
          }
        }
      }
    }
    return problems;
  }

  private static List<String> linesOf(Path script) {
    try {
      return Files.isRegularFile(script) ? Files.readAllLines(script, ISO_8859_1) : List.of();
    } catch (IOException e) {
      throw ConfigException.ofFile(script, "a readable start script of ZooKeeper", e.toString());
    }
  }
}
