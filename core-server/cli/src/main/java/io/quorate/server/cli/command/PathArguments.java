package io.quorate.server.cli.command;

import io.quorate.data.internal.ZnodePath;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * Checks the paths that users type, before a command sees them. Each positional parameter with the
 * label {@code PATH} is such a path.
 */
public final class PathArguments {
  private PathArguments() {}

  public static boolean isPath(PositionalParamSpec parameter) {
    return parameter.paramLabel().equals("PATH");
  }

  /**
   * Refuses a path with a trailing slash. With an empty variable, {@code rm -r /tenants/$NAME} must
   * not delete all tenants.
   */
  public static void check(ParseResult parsed) {
    if (parsed.hasMatchedOption("--sequential")) {
      return; // the name of a sequential znode can be its number alone
    }
    for (PositionalParamSpec parameter : parsed.matchedPositionals()) {
      if (isPath(parameter) && parameter.getValue() instanceof String path && path.endsWith("/")) {
        String meant = path.substring(0, path.length() - 1);
        if (ZnodePath.isValid(meant)) {
          throw new ParameterException(
              parsed.commandSpec().commandLine(),
              "'%s' does not end with a name, so nothing was changed. If you mean %s, write that."
                  .formatted(path, meant));
        }
      }
    }
    if (parsed.hasSubcommand()) {
      check(parsed.subcommand());
    }
  }
}
