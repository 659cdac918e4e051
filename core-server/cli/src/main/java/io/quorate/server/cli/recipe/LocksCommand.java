package io.quorate.server.cli.recipe;

import io.quorate.recipes.LockRequest;
import io.quorate.recipes.internal.report.SickCandidate;
import io.quorate.recipes.internal.report.StandbyReports;
import io.quorate.recipes.internal.znodes.ZnodeReader;
import io.quorate.recipes.lock.internal.LockQueue;
import io.quorate.recipes.lock.internal.QueueInspector;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.Subcommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.cli.io.TextTable;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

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
public final class LocksCommand extends Subcommand {

  private static final RecipeSearch.Kind<Lock> KIND =
      new RecipeSearch.Kind<>(RecipeSearch.Among.LOCKS, Lock::at, LocksCommand::table);

  @Mixin private final RecipeList list = new RecipeList();

  /** A lock can have waiters and no holder, for example during a lock delay. */
  record Lock(
      String path,
      String kind,
      List<WhoCommand.Request> requests,
      long waiters,
      List<LockQueue.Pause> pauses,
      List<String> warnings,
      List<SickCandidate> sick,
      List<String> standbys) {
    static Optional<Lock> at(ZnodeReader tree, String path) {
      LockQueue queue = LockQueue.inspect(tree, path);
      List<LockRequest> requests = QueueInspector.describe(tree, path, queue, Integer.MAX_VALUE);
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

      return Optional.of(
          new Lock(
              path,
              kind,
              requests.stream().map(WhoCommand.Request::of).toList(),
              QueueInspector.waiting(queue, requests),
              pauses,
              queue.warnings(),
              SickCandidate.read(tree, path),
              queue.kind() != LockQueue.Kind.ELECTION
                  ? List.of()
                  : StandbyReports.read(tree, path).stream()
                      .map(it -> it.signed(it.value()))
                      .toList()));
    }

    /** Returns a sentence for each pause, warning and unhealthy candidate. */
    List<String> remarks() {
      List<String> lines = new ArrayList<>();
      for (LockQueue.Pause pause : pauses) {
        String end =
            pause.untilMillis() == 0
                ? ", which has not begun yet"
                : " until " + Instant.ofEpochMilli(pause.untilMillis());
        lines.add("%s waits for %s (%s)%s.".formatted(path, pause.reason(), pause.znode(), end));
      }
      warnings.forEach(text -> lines.add("Warning: " + path + ": " + text));
      sick.forEach(
          it -> lines.add("%s: %s is unhealthy: %s".formatted(path, it.id(), it.reason())));
      if (!standbys.isEmpty()) {
        lines.add(
            "%s: %d further participants with lower ranks stand by."
                .formatted(path, standbys.size()));
      }
      return lines.stream().map(TextTable::printable).toList();
    }

    List<List<String>> rows() {
      List<WhoCommand.Request> holders =
          requests.stream().filter(WhoCommand.Request::holds).toList();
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

  private static List<String> table(List<Lock> locks) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("PATH", "KIND", "HOLDER", "TOKEN", "HELD-FOR", "WAITERS"));
    locks.forEach(lock -> rows.addAll(lock.rows()));
    List<String> lines = new ArrayList<>(TextTable.lines(rows));
    locks.forEach(lock -> lines.addAll(lock.remarks()));
    return lines;
  }

  /** Returns the end of a message about a path without requests. */
  static String hint(QuorateCommand quorate, String path) throws InterruptedException {
    return KIND.search(quorate, path).hint("Locks", Lock::path);
  }

  @Override
  public Integer call() throws InterruptedException {
    list.show(quorate, KIND);
    return ExitCodes.OK;
  }
}
