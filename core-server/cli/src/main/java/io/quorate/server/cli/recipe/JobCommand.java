package io.quorate.server.cli.recipe;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.NodeExistsException;
import io.quorate.client.QuorateClient;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.internal.znodes.RemoteTree;
import io.quorate.recipes.job.internal.JobControl;
import io.quorate.recipes.job.internal.JobFailures;
import io.quorate.recipes.job.internal.JobState;
import io.quorate.recipes.job.internal.JobStatus;
import io.quorate.recipes.job.internal.JobZnodes;
import io.quorate.recipes.job.internal.TimeRanges;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.Display;
import io.quorate.server.cli.io.ExitCodes;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate job}. */
@Command(
    name = "job",
    header = "Inspect, repeat, cancel and pause scheduled jobs",
    footer = {"quorate job list", "quorate job show /billing/jobs/invoices"},
    description = "Shows and controls the jobs that applications have scheduled.")
@Traits(group = Traits.Group.LOCKS)
public record JobCommand(QuorateCommand quorate) {
  private static final String JOB = "Path of the job.";

  private static final RecipeSearch.Kind<JobStatus> KIND =
      new RecipeSearch.Kind<>(RecipeSearch.Among.PARENTS, JobZnodes::statusAt, JobDetails::table);

  private static final String TIMES =
      "A planned time such as 2027-01-02T01:00:00Z, or a range FIRST..LAST.";

  /** A task has 10 s to return by default, and a dead process keeps its session about as long. */
  private static final Duration CANCEL_TIME = Duration.ofSeconds(30);

  @Command(
      name = "list",
      header = "List the jobs with their last results",
      footer = {"quorate job list", "quorate job list --watch /billing"},
      description =
          "Prints the state, the last result and the next period of each job at or below a path.")
  void list(@Mixin RecipeList list) throws InterruptedException {
    list.show(quorate, KIND);
  }

  @Command(
      name = "show",
      header = "Show the last runs of a job",
      footer = "quorate job show /billing/jobs/invoices",
      description =
          "Prints the state of a job, its failed and skipped periods, its last 20 attempts, and the"
              + " causes of its last failures. Only clients that may write the job see the causes.")
  void show(@Parameters(paramLabel = "PATH", description = JOB) String path, @Mixin Display display)
      throws InterruptedException {
    display.show(quorate.context(), () -> details(path));
  }

  private JobDetails details(String path) throws InterruptedException {
    JobStatus job = require(path);
    QuorateClient client = quorate.client.connect();
    return new JobDetails(
        job,
        client.join(RemoteTree.read(client, any -> true, tree -> JobFailures.read(tree, path))));
  }

  @Command(
      name = "run",
      header = "Run a job now, or repeat its failed and skipped periods",
      footer = {
        "quorate job run /billing/jobs/invoices",
        "quorate job run /billing/jobs/invoices 2027-01-02T01:00:00Z",
        "quorate job run /billing/jobs/invoices 2026-12-01T00:00Z..2026-12-31T23:59Z"
      },
      description = {
        "With TIMES, runs each period that has failed, was skipped, or is older than the job. A"
            + " period that is known as successful does not run again. Without TIMES, requests one"
            + " run that is not a period.",
        "Both also begin in a paused job, but only after the present period. The command does not"
            + " wait. The results appear in quorate job show."
      })
  void run(
      @Parameters(paramLabel = "PATH", description = JOB) String path,
      @Parameters(paramLabel = "TIMES", arity = "0..1", description = TIMES) @Nullable String times,
      @Option(
              names = "--force",
              description = "Also run the periods whose outcome is unknown, which may double them.")
          boolean force)
      throws InterruptedException {
    if (times != null) {
      TimeRanges.Range range = rangeOf(times);
      order(path, job -> job.repeat(range.firstMillis(), range.lastMillis(), force));
    } else if (force) {
      throw new CommandFailure(ExitCodes.USAGE, "--force needs a planned time or a range");
    } else {
      runNow(path);
    }
  }

  private void runNow(String path) throws InterruptedException {
    JobStatus job = require(path);
    try {
      quorate.client.connect().create(ZnodePath.child(path, JobZnodes.REQUEST), null);
    } catch (NodeExistsException e) {
      throw new CommandFailure("an earlier request for " + path + " still waits");
    }
    JobState.Attempt open = job.state().open();
    if (job.runners() == 0) {
      quorate.print("requested, but no process runs this job now");
    } else if (job.isPaused() && open != null && !open.isManual()) {
      quorate.print(
          "requested, but the present period must end first, which may need quorate job resume");
    } else {
      quorate.print("requested");
    }
  }

  @Command(
      name = "cancel",
      header = "Cancel the present run of a job",
      footer = "quorate job cancel /billing/jobs/invoices",
      description = {
        "Interrupts the run, gives it no further attempt, and drops the requested periods that have"
            + " not begun. Its period counts as failed, so you can repeat it later.",
        "The command waits up to 30 s for the process. If it succeeds, the fenced SQL of the run"
            + " cannot commit any more."
      })
  void cancel(@Parameters(paramLabel = "PATH", description = JOB) String path)
      throws InterruptedException {
    order(path, job -> job.cancel(null, CANCEL_TIME));
  }

  @Command(
      name = "dismiss",
      header = "End the alert for failed periods without running them",
      footer = "quorate job dismiss /billing/jobs/invoices 2027-01-02T01:00:00Z",
      description =
          "Lists the failed periods as skipped, so you can still repeat them. Without TIMES, it"
              + " dismisses all.")
  void dismiss(
      @Parameters(paramLabel = "PATH", description = JOB) String path,
      @Parameters(paramLabel = "TIMES", arity = "0..1", description = TIMES) @Nullable String times)
      throws InterruptedException {
    TimeRanges.Range range =
        times == null ? new TimeRanges.Range(0, JobState.NEVER) : rangeOf(times);
    order(path, job -> job.dismiss(range.firstMillis(), range.lastMillis()));
  }

  private void order(String path, Function<JobControl, CompletableFuture<JobControl.Reply>> order)
      throws InterruptedException {
    var unused = require(path);
    QuorateClient client = quorate.client.connect();
    JobControl.Reply reply = client.join(order.apply(new JobControl(client, path)));
    if (!reply.isDone()) {
      throw new CommandFailure(reply.message());
    }
    quorate.print(reply.message());
  }

  private static TimeRanges.Range rangeOf(String times) {
    String[] ends = times.split("\\.\\.", 2);
    try {
      return new TimeRanges.Range(millisOf(ends[0]), millisOf(ends[ends.length - 1]));
    } catch (DateTimeException | ArithmeticException | IllegalArgumentException e) {
      throw new CommandFailure(
          ExitCodes.USAGE,
          "expected a time with its offset, such as 2027-01-02T02:00+01:00, or a rising range FIRST..LAST; found '%s'"
              .formatted(times));
    }
  }

  private static long millisOf(String time) {
    return OffsetDateTime.parse(time).toInstant().toEpochMilli();
  }

  @Command(
      name = "pause",
      header = "Pause a job",
      footer = "quorate job pause /billing/jobs/invoices",
      description =
          "Lets no period begin or be repeated until quorate job resume. A present run continues.")
  void pause(@Parameters(paramLabel = "PATH", description = JOB) String path)
      throws InterruptedException {
    turn(path, JobZnodes.PAUSED);
  }

  @Command(
      name = "resume",
      header = "Resume a paused job",
      footer = "quorate job resume /billing/jobs/invoices",
      description =
          "Ends a pause. Its periods count as missed, so by default the latest one runs now.")
  void resume(@Parameters(paramLabel = "PATH", description = JOB) String path)
      throws InterruptedException {
    turn(path, "");
  }

  private void turn(String path, String position) throws InterruptedException {
    var unused = require(path);
    QuorateClient client = quorate.client.connect();
    String at = ZnodePath.child(path, JobZnodes.SWITCH);
    new JobZnodes(path, Map.of(JobZnodes.SWITCH, client.get(at))).requireKnownSwitch();
    client.set(at, position.getBytes(UTF_8));
  }

  private JobStatus require(String path) throws InterruptedException {
    QuorateClient client = quorate.client.connect();
    Optional<JobStatus> job =
        client.join(RemoteTree.read(client, tree -> JobZnodes.statusAt(tree, path)));
    if (job.isEmpty()) {
      throw new CommandFailure(
          "there is no job at " + path + KIND.search(quorate, path).hint("Jobs", JobStatus::path));
    }
    return job.get();
  }
}
