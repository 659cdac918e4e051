package io.quorate.server.cli;

import io.quorate.Quorate;
import io.quorate.client.NoNodeException;
import io.quorate.data.ZnodePath;
import io.quorate.data.Zxid;
import io.quorate.recipes.LockRequest;
import io.quorate.recipes.leader.Participant;
import io.quorate.recipes.lock.LockQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code quorate leader}. */
@Command(
    name = "leader",
    description = "Shows and changes the leaders that applications have elected.",
    synopsisSubcommandLabel = "<ls|depose>")
record LeaderCommand(QuorateCommand quorate) {

  /** The leader and its token are empty during a lock delay. */
  record Election(String path, String leader, String token, List<String> candidates) {
    List<String> row() {
      return List.of(
          path,
          token.isEmpty() ? "-" : leader,
          token.isEmpty() ? "-" : token,
          candidates.isEmpty() ? "-" : String.join(", ", candidates));
    }
  }

  record Elections(List<Election> elections) implements Display.View {
    @Override
    public List<String> lines() {
      return TextTable.lines(
          List.of("PATH", "LEADER", "TOKEN", "CANDIDATES"), elections, Election::row);
    }
  }

  @Command(
      name = "ls",
      description = "Prints the leader and the candidates of each election at or below a path.")
  void ls(@Parameters(paramLabel = "PATH") String path, @Mixin Display display)
      throws InterruptedException {
    display.show(quorate.context(), () -> elections(path));
  }

  private Elections elections(String root) throws InterruptedException {
    Quorate recipes = quorate.recipes();
    List<Election> found = new ArrayList<>();
    Subtree.Walk walk = new Subtree(recipes.client(), root).walk();
    String before = walk.next();
    for (String path = walk.next(); before != null && path != null; path = walk.next()) {
      if (ZnodePath.parent(path).equals(before)) { // only a znode with children can be an election
        election(before, recipes.requests(before)).ifPresent(found::add);
      }
      before = path;
    }
    return new Elections(found);
  }

  private static Optional<Election> election(String path, List<LockRequest> requests) {
    String leader = "";
    String token = "";
    List<String> candidates = new ArrayList<>();
    for (LockRequest request : requests) {
      if (!request.kind().equals(LockRequest.LEADERSHIP)) {
        continue;
      }
      if (request.granted()) {
        leader = request.client().clientName();
        token = Zxid.format(request.client().fencingToken());
      } else {
        candidates.add(request.client().clientName());
      }
    }
    return token.isEmpty() && candidates.isEmpty()
        ? Optional.empty()
        : Optional.of(new Election(path, leader, token, candidates));
  }

  @Command(
      name = "depose",
      description = {
        "Asks the leader of an election to step down, and prints its id. It becomes a candidate"
            + " again.",
        "The exit code is 1 if there is no leader, or if it uses Curator's leader latch."
      })
  void depose(@Parameters(paramLabel = "PATH") String path) throws InterruptedException {
    Optional<Participant> asked = quorate.recipes().leader(path, "quorate").depose();
    if (asked.isEmpty()) {
      throw new CommandFailure(
          ExitCodes.FAILED,
          isCuratorLatch(path)
              ? "the leader of "
                  + path
                  + " uses Curator's leader latch, which cannot be asked to"
                  + " step down; close the latch in its application instead"
              : "nobody leads " + path);
    }
    quorate.print("asked " + TextTable.printable(asked.get().id()));
  }

  private boolean isCuratorLatch(String path) throws InterruptedException {
    try {
      return quorate.client.connect().children(path).names().stream()
          .map(LockQueue.Request::parse)
          .anyMatch(each -> each != null && each.family() == LockQueue.Family.CURATOR_ELECTION);
    } catch (NoNodeException e) {
      return false;
    }
  }
}
