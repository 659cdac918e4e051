package io.quorate.server.cli.recipe;

import io.quorate.recipes.group.internal.Division;
import io.quorate.recipes.internal.ZnodeReader;
import io.quorate.server.cli.command.KeepsData;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.Display;
import io.quorate.server.cli.io.TextTable;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code quorate partition}. */
@Command(
    name = "partition",
    header = "List the items of partitioners with their owners",
    footer = "quorate partition ls",
    description = "Shows how applications have divided their items.")
@Traits(group = Traits.Group.RECIPES)
public record PartitionCommand(QuorateCommand quorate) {
  /** The owner is empty if the item is free. */
  record Ownership(String path, String item, String owner) {
    List<String> row() {
      return List.of(path, item, owner.isEmpty() ? "-" : owner);
    }
  }

  record Ownerships(List<Ownership> items, List<String> unreadable) implements Display.View {
    @Override
    public List<String> lines() {
      return RecipeSearch.withWarnings(
          TextTable.lines(List.of("PATH", "ITEM", "OWNER"), items, Ownership::row), unreadable);
    }
  }

  @KeepsData
  @Command(
      name = "ls",
      header = "List the items with their owners",
      footer = {"quorate partition ls", "quorate partition ls --watch /shards"},
      description = "Prints the owner of each item of the partitioners at or below a path.")
  void ls(
      @Parameters(paramLabel = "PATH", defaultValue = "/", description = QuorateCommand.ROOT)
          String path,
      @Mixin Display display)
      throws InterruptedException {
    display.show(
        quorate.context(),
        () -> {
          RecipeSearch<List<Ownership>> search =
              RecipeSearch.of(
                      quorate.client.connect(),
                      path,
                      RecipeSearch.Among.PARENTS,
                      PartitionCommand::at)
                  .required(display);
          return new Ownerships(
              search.found().stream().flatMap(List::stream).toList(), search.unreadable());
        });
  }

  private static Optional<List<Ownership>> at(ZnodeReader tree, String path) {
    if (!Division.isAt(tree, path)) {
      return Optional.empty();
    }
    Division division = Division.read(tree, path);
    return Optional.of(
        division.items().stream()
            .map(item -> new Ownership(path, item, division.owners().getOrDefault(item, "")))
            .toList());
  }
}
