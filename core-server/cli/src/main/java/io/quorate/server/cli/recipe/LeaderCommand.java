package io.quorate.server.cli.recipe;

import io.quorate.server.cli.command.KeepsData;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.Traits;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code quorate leader}. */
@Command(
    name = "leader",
    header = "Inspect elections",
    footer = "quorate leader list",
    description =
        "Shows the leaders that applications have elected. quorate recall asks one to step down.")
@Traits(group = Traits.Group.LOCKS)
public record LeaderCommand(QuorateCommand quorate) {

  private static final RecipeSearch.Kind<LocksCommand.Lock> KIND =
      new RecipeSearch.Kind<>(
          RecipeSearch.Among.LOCKS,
          (tree, path) -> LocksCommand.Lock.at(tree, path).filter(LocksCommand.Lock::isElection),
          LocksCommand::table);

  @KeepsData
  @Command(
      name = "list",
      header = "List the elections with their leaders",
      footer = {"quorate leader list", "quorate leader list --watch /leaders"},
      description =
          "Prints the elections among quorate locks. quorate who shows the candidates of one.")
  void list(@Mixin RecipeList list) throws InterruptedException {
    list.show(quorate, KIND);
  }
}
