package io.quorate.server.cli.recipe;

import io.quorate.Quorate;
import io.quorate.recipes.LockRequest;
import io.quorate.recipes.internal.ZnodeReader;
import io.quorate.recipes.internal.lock.LockQueue;
import io.quorate.recipes.internal.lock.QueueInspector;
import io.quorate.server.cli.command.KeepsData;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.Display;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.cli.io.TextTable;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code quorate locks}. */
@Command(
    name = "locks",
    header = "List all locks with their holders",
    footer = {"quorate locks", "quorate locks --watch /locks"},
    description = {
      "Lists the locks, semaphores and elections at or below a path, with a row for each holder. It"
          + " reads the whole subtree, and names the parts that you may not read.",
      "HELD-FOR counts from the request, so it includes the time that the holder has waited."
          + " WAITERS includes the calls that wait inside clients."
    })
@Traits(group = Traits.Group.LOCKS)
@KeepsData
public final class LocksCommand implements Callable<Integer> {
  private final QuorateCommand quorate;

  @Parameters(paramLabel = "PATH", defaultValue = "/", description = QuorateCommand.ROOT)
  private String path = "";

  @Mixin private final Display display = new Display();

  public LocksCommand(QuorateCommand quorate) {
    this.quorate = quorate;
  }

  /** A lock can have waiters and no holder, for example during a lock delay. */
  record Lock(
      String path,
      String kind,
      List<WhoCommand.Request> holders,
      long waiters,
      List<LockQueue.Pause> pauses,
      List<String> warnings) {
    static Optional<Lock> at(ZnodeReader tree, String path) {
      List<LockRequest> requests = QueueInspector.describe(tree, path);
      LockQueue queue = LockQueue.inspect(tree, path);
      List<LockQueue.Pause> pauses = queue.pauses(tree, path);
      if (requests.isEmpty() && pauses.isEmpty()) {
        return Optional.empty();
      }
      String kind =
          switch (queue.kind()) {
            case LOCK -> "lock";
            case READ_WRITE_LOCK -> "read-write lock";
            case SEMAPHORE -> "semaphore";
            case ELECTION -> "election";
          };
      List<WhoCommand.Request> holders =
          requests.stream().filter(LockRequest::granted).map(WhoCommand.Request::of).toList();
      return Optional.of(
          new Lock(
              path,
              kind,
              holders,
              QueueInspector.waiting(queue, requests),
              pauses,
              queue.warnings()));
    }

    List<List<String>> rows() {
      if (holders.isEmpty()) {
        return List.of(List.of(path, kind, "-", "-", "-", String.valueOf(waiters)));
      }
      return holders.stream().map(this::row).toList();
    }

    /** Returns a text such as 1m21s. */
    private static String ageRoundedUp(long millis) {
      long seconds = Math.max(0, System.currentTimeMillis() - millis) / 1000 + 1;
      return Duration.ofSeconds(seconds)
          .toString()
          .substring("PT".length())
          .toLowerCase(Locale.ROOT);
    }

    private List<String> row(WhoCommand.Request holder) {
      boolean isPlain = holder.kind().equals(kind) || holder.kind().equals(LockRequest.LEADERSHIP);
      String detail = holder.idle() ? " (idle)" : isPlain ? "" : " (" + holder.kind() + ")";
      return List.of(
          path,
          kind,
          holder.client() + detail,
          holder.token(),
          "up to " + ageRoundedUp(holder.sinceMillis()),
          String.valueOf(waiters));
    }
  }

  record Locks(List<Lock> locks, List<String> unreadable) implements Display.View {
    @Override
    public List<String> lines() {
      List<List<String>> rows = new ArrayList<>();
      rows.add(List.of("PATH", "KIND", "HOLDER", "TOKEN", "HELD-FOR", "WAITERS"));
      locks.forEach(lock -> rows.addAll(lock.rows()));
      List<String> lines = new ArrayList<>(TextTable.lines(rows));
      for (Lock lock : locks) {
        lines.addAll(linesOf(lock.path(), lock.pauses()));
        lock.warnings()
            .forEach(
                text -> lines.add(TextTable.printable("Warning: " + lock.path() + ": " + text)));
      }
      return RecipeSearch.withWarnings(lines, unreadable);
    }
  }

  /** Returns a sentence for each placeholder that keeps the requests of a path waiting. */
  static List<String> linesOf(String path, List<LockQueue.Pause> pauses) {
    List<String> lines = new ArrayList<>();
    for (LockQueue.Pause pause : pauses) {
      String end =
          pause.untilMillis() == 0
              ? ", which has not begun yet"
              : " until " + Instant.ofEpochMilli(pause.untilMillis());
      lines.add(
          TextTable.printable(
              "%s waits for %s (%s)%s.".formatted(path, pause.reason(), pause.znode(), end)));
    }
    return lines;
  }

  static RecipeSearch<Lock> search(Quorate recipes, String root) throws InterruptedException {
    return RecipeSearch.of(recipes.client(), root, RecipeSearch.Among.LOCKS, Lock::at);
  }

  @Override
  public Integer call() throws InterruptedException {
    display.show(
        quorate.context(),
        () -> {
          RecipeSearch<Lock> search = search(quorate.recipes(), path).required(display);
          return new Locks(search.found(), search.unreadable());
        });
    return ExitCodes.OK;
  }
}
