package io.quorate.server.cli.recipe;

import io.quorate.recipes.group.internal.Division;
import io.quorate.recipes.group.internal.ItemList;
import io.quorate.recipes.internal.znodes.ZnodeReader;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.TextTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code quorate partition}. */
@Command(
    name = "partition",
    header = "Inspect partitioners",
    footer = "quorate partition list",
    description = "Shows how applications have divided their items.")
@Traits(group = Traits.Group.RECIPES)
public record PartitionCommand(QuorateCommand quorate) {
  private static final RecipeSearch.Kind<Partitioner> KIND =
      new RecipeSearch.Kind<>(
          RecipeSearch.Among.PARENTS, PartitionCommand::at, PartitionCommand::table);

  /**
   * @param owners by item; empty for a free one
   * @param problem why the list of items cannot be read; otherwise empty
   */
  record Partitioner(String path, SortedMap<String, String> owners, String problem) {}

  @Command(
      name = "list",
      header = "List the items with their owners",
      footer = {"quorate partition list", "quorate partition list --watch /shards"},
      description = "Prints the owner of each item of the partitioners at or below a path.")
  void list(@Mixin RecipeList list) throws InterruptedException {
    list.show(quorate, KIND);
  }

  private static Optional<Partitioner> at(ZnodeReader tree, String path) {
    if (!Division.isAt(tree, path)) {
      return Optional.empty();
    }
    Division division = Division.read(tree, path);
    SortedMap<String, String> owners = new TreeMap<>();
    division.items().forEach(item -> owners.put(item, division.owners().getOrDefault(item, "")));
    return Optional.of(new Partitioner(path, owners, ItemList.problemAt(tree, path)));
  }

  private static List<String> table(List<Partitioner> all) {
    List<List<String>> rows = new ArrayList<>(List.of(List.of("PATH", "ITEM", "OWNER")));
    for (Partitioner it : all) {
      it.owners().forEach((item, owner) -> rows.add(List.of(it.path(), item, owner)));
    }
    List<String> lines = new ArrayList<>(TextTable.lines(rows));
    all.stream().map(Partitioner::problem).filter(it -> !it.isEmpty()).forEach(lines::add);
    return lines;
  }
}
