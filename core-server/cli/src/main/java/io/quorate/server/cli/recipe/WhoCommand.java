package io.quorate.server.cli.recipe;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.data.internal.Zxid;
import io.quorate.recipes.LockHolder;
import io.quorate.recipes.LockRequest;
import io.quorate.recipes.internal.RemoteTree;
import io.quorate.recipes.internal.lock.LockQueue;
import io.quorate.server.cli.command.KeepsData;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.Display;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.cli.io.TextTable;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code quorate who}. */
@Command(
    name = "who",
    header = "Show the holders and waiters of a lock",
    footer = {"quorate who /locks/backup", "quorate who --watch /locks/backup"},
    description = {
      "Prints the holders of a lock, a read-write lock, a semaphore or an election, then the"
          + " waiters in the order in which they came. QUEUED counts the further calls that wait"
          + " inside a client.",
      "If the path has no requests, it lists the locks below it.",
      "Also prints the requests of Curator, kazoo and go-zookeeper, and warns if requests on the"
          + " path do not exclude each other."
    })
@Traits(group = Traits.Group.LOCKS)
@KeepsData
public final class WhoCommand implements Callable<Integer> {

  private final QuorateCommand quorate;

  @Parameters(paramLabel = "PATH")
  private String path = "/";

  @Mixin private final Display display = new Display();

  public WhoCommand(QuorateCommand quorate) {
    this.quorate = quorate;
  }

  /** The session and the token are texts, because JSON parsers keep only 53 bits. */
  record Request(
      boolean holds,
      String kind,
      String client,
      String session,
      String token,
      long sinceMillis,
      boolean idle,
      int waiting,
      String library) {
    static Request of(LockRequest request) {
      LockHolder client = request.client();
      return new Request(
          request.granted(),
          request.kind(),
          client.clientName(),
          Zxid.format(client.sessionId()),
          Long.toString(client.fencingToken()),
          client.sinceMillis(),
          client.idle(),
          client.waiting(),
          request.library());
    }

    List<String> row() {
      String state = idle ? "idle" : holds ? "holds" : "waits";
      String recipe = library.equals(LockRequest.QUORATE) ? kind : kind + " (" + library + ")";
      return List.of(
          state,
          recipe,
          client,
          session,
          token,
          String.valueOf(waiting),
          Display.time(sinceMillis));
    }
  }

  /**
   * @param below the locks below the path. They are searched only if it has no requests itself
   */
  record Requests(
      String path,
      boolean exists,
      List<Request> requests,
      List<LockQueue.Pause> pauses,
      List<String> warnings,
      List<LocksCommand.Lock> below,
      List<String> unreadable)
      implements Display.View {
    @Override
    public List<String> lines() {
      List<String> lines = new ArrayList<>();
      if (!requests.isEmpty()) {
        List<String> heading =
            List.of("STATE", "KIND", "CLIENT", "SESSION", "TOKEN", "QUEUED", "REQUESTED");
        lines.addAll(TextTable.lines(heading, requests, Request::row));
      } else if (!exists) {
        lines.add(path + " does not exist. Either nobody uses this lock, or the path is wrong.");
      } else if (!below.isEmpty() || !unreadable.isEmpty()) {
        lines.add(path + " has no requests of its own. Below it:");
        lines.addAll(new LocksCommand.Locks(below, unreadable).lines());
      } else {
        lines.add("Nobody holds or waits for " + path + ".");
      }
      lines.addAll(LocksCommand.linesOf(path, pauses));
      warnings.forEach(warning -> lines.add("Warning: " + warning));
      return lines;
    }
  }

  @Override
  public Integer call() throws InterruptedException {
    display.show(quorate.context(), this::read);
    return ExitCodes.OK;
  }

  private Requests read() throws InterruptedException {
    Quorate recipes = quorate.recipes();
    List<LockRequest> found = recipes.requests(path);
    QuorateClient client = recipes.client();
    List<LockQueue.Pause> pauses =
        client.join(
            RemoteTree.read(client, tree -> LockQueue.inspect(tree, path).pauses(tree, path)));
    RecipeSearch<LocksCommand.Lock> search =
        found.isEmpty() && pauses.isEmpty()
            ? LocksCommand.search(recipes, path)
            : new RecipeSearch<>(path, true, List.of(), List.of());
    return new Requests(
        path,
        search.exists(),
        found.stream().map(Request::of).toList(),
        pauses,
        found.stream()
            .map(LockRequest::warning)
            .filter(text -> !text.isEmpty())
            .distinct()
            .toList(),
        search.found(),
        search.unreadable());
  }
}
