package io.quorate.server.cli.recipe;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.quorate.client.QuorateClient;
import io.quorate.data.internal.Zxid;
import io.quorate.recipes.LockHolder;
import io.quorate.recipes.LockRequest;
import io.quorate.recipes.internal.znodes.RemoteTree;
import io.quorate.recipes.job.internal.JobState;
import io.quorate.recipes.job.internal.JobStatus;
import io.quorate.recipes.job.internal.JobZnodes;
import io.quorate.recipes.lock.internal.LockQueue;
import io.quorate.server.cli.command.Subcommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.Display;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.cli.io.TextTable;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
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
          + " inside a client. For a job, it names the process of the present run.",
      "Also prints the requests of Curator, kazoo and go-zookeeper, and warns if requests on the"
          + " path do not exclude each other."
    })
@Traits(group = Traits.Group.LOCKS)
public final class WhoCommand extends Subcommand {
  private static final List<String> HEADINGS =
      List.of("STATE", "KIND", "CLIENT", "SESSION", "TOKEN", "QUEUED", "REQUESTED");

  @Parameters(paramLabel = "PATH")
  private String path = "/";

  @Mixin private final Display display = new Display();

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
   * @param lock null if the path has no requests
   * @param job null unless the path is that of a job
   */
  record Requests(
      LocksCommand.@Nullable Lock lock,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable JobStatus job,
      @JsonIgnore List<String> lines)
      implements Display.View {}

  @Override
  public Integer call() throws InterruptedException {
    display.show(context(), this::read);
    return ExitCodes.OK;
  }

  private Requests read() throws InterruptedException {
    QuorateClient client = quorate.client.connect();
    client.sync();
    LocksCommand.Lock lock =
        client.join(RemoteTree.read(client, tree -> LocksCommand.Lock.at(tree, path))).orElse(null);
    // The name of a job's runner can end like that of a request.
    JobStatus job =
        lock != null && client.join(RemoteTree.read(client, tree -> LockQueue.isAt(tree, path)))
            ? null
            : client
                .join(RemoteTree.read(client, tree -> JobZnodes.statusAt(tree, path)))
                .orElse(null);
    if (job != null) {
      return new Requests(null, job, List.of(TextTable.printable(describe(job))));
    }
    List<String> lines =
        new ArrayList<>(
            lock == null || lock.requests().isEmpty()
                ? List.of(
                    "Nobody holds or waits for " + path + LocksCommand.hint(quorate, path) + ".")
                : TextTable.lines(HEADINGS, lock.requests(), Request::row));
    lines.addAll(lock == null ? List.of() : lock.remarks());
    return new Requests(lock, null, lines);
  }

  private static String describe(JobStatus job) {
    JobState.Attempt open = job.state().open();
    if (open == null || job.runningSinceMillis() == 0) {
      return "The job %1$s is not running. See quorate job show %1$s.".formatted(job.path());
    }
    return "%2$s runs the job %1$s since %3$s. To end that run, use quorate job cancel %1$s."
        .formatted(job.path(), open.runner(), Display.time(job.runningSinceMillis()));
  }
}
