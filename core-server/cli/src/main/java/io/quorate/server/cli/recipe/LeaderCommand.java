package io.quorate.server.cli.recipe;

import io.quorate.recipes.LockRequest;
import io.quorate.recipes.internal.ZnodeReader;
import io.quorate.recipes.internal.lock.LockQueue;
import io.quorate.recipes.internal.lock.QueueInspector;
import io.quorate.recipes.leader.Participant;
import io.quorate.server.cli.command.KeepsData;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.Display;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.cli.io.TextTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code quorate leader}. */
@Command(
    name = "leader",
    header = "List the elected leaders, or depose one",
    footer = "quorate leader ls",
    description = "Shows and changes the leaders that applications have elected.")
@Traits(group = Traits.Group.LOCKS)
public record LeaderCommand(QuorateCommand quorate) {

  /** The leader and its token are empty during a pause, and while a lock is held. */
  record Election(
      String path,
      String leader,
      String token,
      List<String> candidates,
      List<LockQueue.Pause> pauses) {
    List<String> row() {
      return List.of(
          path,
          token.isEmpty() ? "-" : leader,
          token.isEmpty() ? "-" : token,
          candidates.isEmpty() ? "-" : String.join(", ", candidates));
    }
  }

  record Elections(List<Election> elections, List<String> unreadable) implements Display.View {
    @Override
    public List<String> lines() {
      List<String> lines =
          new ArrayList<>(
              TextTable.lines(
                  List.of("PATH", "LEADER", "TOKEN", "CANDIDATES"), elections, Election::row));
      elections.forEach(each -> lines.addAll(LocksCommand.linesOf(each.path(), each.pauses())));
      return RecipeSearch.withWarnings(lines, unreadable);
    }
  }

  @KeepsData
  @Command(
      name = "ls",
      header = "List the elections with their leaders",
      footer = {"quorate leader ls", "quorate leader ls --watch /leaders"},
      description = "Prints the leader and the candidates of each election at or below a path.")
  void ls(
      @Parameters(paramLabel = "PATH", defaultValue = "/", description = QuorateCommand.ROOT)
          String path,
      @Mixin Display display)
      throws InterruptedException {
    display.show(
        quorate.context(),
        () -> {
          RecipeSearch<Election> search = search(path).required(display);
          return new Elections(search.found(), search.unreadable());
        });
  }

  private RecipeSearch<Election> search(String root) throws InterruptedException {
    return RecipeSearch.of(
        quorate.client.connect(), root, RecipeSearch.Among.LOCKS, LeaderCommand::election);
  }

  private static Optional<Election> election(ZnodeReader tree, String path) {
    List<LockRequest> requests = QueueInspector.describe(tree, path);
    LockQueue queue = LockQueue.inspect(tree, path);
    if (queue.kind() != LockQueue.Kind.ELECTION
        && requests.stream().noneMatch(each -> each.kind().equals(LockRequest.LEADERSHIP))) {
      return Optional.empty();
    }
    String leader = "";
    String token = "";
    List<String> candidates = new ArrayList<>();
    for (LockRequest request : requests) {
      // Other libraries elect with their locks.
      if (!request.kind().equals(LockRequest.LEADERSHIP)
          && request.library().equals(LockRequest.QUORATE)) {
        continue;
      }
      if (request.granted() && token.isEmpty()) {
        leader = request.client().clientName();
        token = Long.toString(request.client().fencingToken());
      } else {
        candidates.add(request.client().clientName());
      }
    }
    return Optional.of(new Election(path, leader, token, candidates, queue.pauses(tree, path)));
  }

  @KeepsData
  @Command(
      name = "depose",
      header = "Ask a leader to step down",
      footer = "quorate leader depose /leaders/billing",
      description = {
        "Asks the leader of an election to step down, and prints its id. It becomes a candidate"
            + " again. If it does not react, use quorate break.",
        "The exit code is 1 if there is no leader, or if it uses another library, such as Curator."
      })
  void depose(@Parameters(paramLabel = "PATH") String path) throws InterruptedException {
    Optional<Participant> asked = quorate.recipes().leader(path, "quorate").depose();
    if (asked.isEmpty()) {
      throw new CommandFailure(ExitCodes.FAILED, whyNobodyWasAsked(path));
    }
    quorate.print("asked " + TextTable.printable(asked.get().id()));
  }

  private String whyNobodyWasAsked(String path) throws InterruptedException {
    return quorate.recipes().requests(path).stream()
        .filter(each -> each.granted() && !each.library().equals(LockRequest.QUORATE))
        .findFirst()
        .map(
            leader ->
                "the leader of %s uses another library (%s), which cannot be asked to step down; stop it in its application instead"
                    .formatted(path, leader.library()))
        .orElse("nobody leads " + path + search(path).hint("Elections", Election::path));
  }
}
