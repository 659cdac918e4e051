package io.quorate.server.cli.command;

import io.quorate.data.internal.ZnodePath;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * Turns the paths that users type into paths of znodes, before a command sees them. Each positional
 * parameter with the label {@code PATH} is such a path.
 *
 * @param directory the current directory of the shell; null outside, where paths must be absolute
 */
public record PathArguments(@Nullable String directory) {

  public static boolean isPath(PositionalParamSpec parameter) {
    return parameter.paramLabel().equals("PATH");
  }

  /** Replaces the paths of a parsed command line. */
  public void resolveAll(ParseResult parsed) {
    for (PositionalParamSpec parameter : parsed.commandSpec().positionalParameters()) {
      if (!isPath(parameter) || !(parameter.getValue() instanceof String typed)) {
        continue;
      }
      if (parsed.matchedPositionals().contains(parameter)) {
        refuseIfRisky(parsed.commandSpec(), typed);
        // The name of a sequential znode can be its number alone.
        boolean keepsSlash = typed.endsWith("/") && parsed.hasMatchedOption("--sequential");
        parameter.setValue(keepsSlash ? ZnodePath.child(resolve(typed), "") : resolve(typed));
      } else if (directory != null && parameter.defaultValue() != null) {
        parameter.setValue(directory);
      }
    }
    if (parsed.hasSubcommand()) {
      resolveAll(parsed.subcommand());
    }
  }

  /** With an empty variable, {@code rm -r /tenants/$NAME} would delete all tenants. */
  private void refuseIfRisky(CommandSpec command, String typed) {
    String path = resolve(typed);
    if (!ZnodePath.isValid(path) || path.equals(typed)) {
      return;
    }
    if (typed.matches("(.*/)?\\.{0,2}") && !keepsData(command)) {
      throw new ParameterException(
          command.commandLine(),
          "'%s' does not end with a name, so nothing was changed. If you mean %s, write that."
              .formatted(typed, path));
    }
  }

  private static boolean keepsData(CommandSpec command) {
    Object code = command.userObject();
    AnnotatedElement declaration = code instanceof Method method ? method : code.getClass();
    return declaration.isAnnotationPresent(KeepsData.class);
  }

  /** Returns the absolute path without a trailing slash. An invalid path stays invalid. */
  public String resolve(String typed) {
    if (typed.isEmpty() || typed.contains("//")) {
      return typed; // probably an empty variable in a script
    }
    String path =
        typed.length() > 1 && typed.endsWith("/") ? typed.substring(0, typed.length() - 1) : typed;
    if (directory == null) {
      return path;
    }
    Deque<String> names = new ArrayDeque<>();
    for (String name : (path.startsWith("/") ? path : directory + "/" + path).split("/", -1)) {
      switch (name) {
        case "", "." -> {}
        case ".." -> names.pollLast();
        default -> names.addLast(name);
      }
    }
    return "/" + String.join("/", names);
  }
}
