package io.quorate.server.config;

import java.nio.file.Path;
import java.util.List;

/** A configuration with errors. The message contains them all, in the order of the file. */
public final class ConfigException extends RuntimeException {
  private final transient List<ConfigProblem> problems;

  public ConfigException(List<ConfigProblem> problems) {
    super(String.join("\n", problems.stream().map(ConfigProblem::toString).toList()));
    this.problems = List.copyOf(problems);
  }

  /** Returns the exception for a file that cannot be read as a whole. */
  public static ConfigException ofFile(Path file, String expected, String found) {
    return new ConfigException(
        List.of(new ConfigProblem(file.toString(), 0, "file", expected, found)));
  }

  public List<ConfigProblem> problems() {
    return problems;
  }
}
