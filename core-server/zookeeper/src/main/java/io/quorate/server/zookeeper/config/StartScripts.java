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
  /** The last two are Debian's. */
  private static final List<String> NAMES =
      List.of("java.env", "zookeeper-env.sh", "environment", "../../default/zookeeper");

  /** Also matches comments, in order to skip them. A required sign would take quadratic time. */
  private static final Pattern OPTION =
      Pattern.compile("(?m)^[ \\t]*#.*|-D(?<name>[\\w.-]+)(?<sign>=)?");

  private StartScripts() {}

  /** Returns a problem for each system property in the scripts that the server would miss. */
  static List<ConfigProblem> check(Path zooCfg, Predicate<String> isMissing) {
    return NAMES.stream()
        .map(name -> zooCfg.resolveSibling(name).normalize())
        .filter(Files::isRegularFile)
        .flatMap(script -> checkScript(script, isMissing).stream())
        .toList();
  }

  private static List<ConfigProblem> checkScript(Path script, Predicate<String> isMissing) {
    String text;
    try {
      text = Files.readString(script, ISO_8859_1);
    } catch (IOException e) {
      return ConfigException.ofFile(script, "a readable start script", e.toString()).problems();
    }
    List<ConfigProblem> problems = new ArrayList<>();
    for (Matcher option = OPTION.matcher(text); option.find(); ) {
      String name = option.group("name");
      if (option.group("sign") != null && isMissing.test(name)) {
        problems.add(
            new ConfigProblem(
                script.toString(),
                (int) text.substring(0, option.end()).lines().count(),
                "-D" + name,
                "this option in Quorate's environment variable SERVER_JVMFLAGS",
                "it only in a script that Quorate does not run. Remove it there if the server does"
                    + " not need it"));
      }
    }
    return problems;
  }
}
