package io.quorate.server.cli.recipe;

import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.io.Display;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The arguments and the output of the commands that list the recipes at or below a path. */
final class RecipeList {
  @Parameters(paramLabel = "PATH", defaultValue = "/", description = "Default: /")
  private String path = "/";

  @Mixin private final Display display = new Display();

  void show(QuorateCommand quorate, RecipeSearch.Kind<?> kind) throws InterruptedException {
    kind.show(quorate, path, display);
  }

  <T> void show(QuorateCommand quorate, RecipeSearch.Kind<T> kind, RecipeSearch.Printer<T> printer)
      throws InterruptedException {
    kind.show(quorate, path, display, printer);
  }
}
