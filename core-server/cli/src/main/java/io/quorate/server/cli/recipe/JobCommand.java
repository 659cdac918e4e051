package io.quorate.server.cli.recipe;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.NodeExistsException;
import io.quorate.client.QuorateClient;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.internal.RemoteTree;
import io.quorate.recipes.job.internal.JobState;
import io.quorate.recipes.job.internal.JobZnodes;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.Display;
import io.quorate.server.cli.io.TextTable;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code quorate job}. */
@Command(
    name = "job",
    header = "Inspect, run, pause and resume scheduled jobs",
    footer = {"quorate job list", "quorate job show /billing/jobs/invoices"},
    description = "Shows and controls the jobs that applications have scheduled.")
@Traits(group = Traits.Group.LOCKS)
public record JobCommand(QuorateCommand quorate) {
  private static final String JOB = "Path of the job.";

  private static final RecipeSearch.Kind<JobZnodes.Status> KIND =
      new RecipeSearch.Kind<>(RecipeSearch.Among.PARENTS, JobZnodes::statusAt, JobCommand::table);

  record Details(JobZnodes.Status job) implements Display.View {
    @Override
    public List<String> lines() {
      List<JobState.Entry> newestFirst = new ArrayList<>(job.state().history());
      Collections.reverse(newestFirst);
      List<String> lines = new ArrayList<>(table(List.of(job)));
      lines.add("");
      if (!job.problem().isEmpty()) {
        lines.add(job.problem());
        return lines;
      }
      lines.addAll(
          TextTable.lines(
              List.of("PLANNED", "ATTEMPT", "RESULT", "DURATION", "PROCESS"),
              newestFirst,
              JobCommand::row));
      return lines;
    }
  }

  private static List<String> table(List<JobZnodes.Status> jobs) {
    return TextTable.lines(
        List.of("PATH", "STATE", "LAST", "NEXT", "PROCESSES"),
        jobs,
        job ->
            List.of(
                job.path(),
                stateOf(job),
                job.state().history().stream()
                    .reduce((earlier, later) -> later)
                    .map(last -> resultOf(last) + " " + time(last.plannedMillis()))
                    .orElse("-"),
                job.problem().isEmpty() ? time(job.state().dueMillis()) : "-",
                String.valueOf(job.runners())));
  }

  private static String stateOf(JobZnodes.Status job) {
    if (!job.problem().isEmpty()) {
      return job.isDamaged() ? "damaged" : "needs a newer build";
    }
    JobState.Attempt open = job.state().open();
    List<String> states = new ArrayList<>();
    if (job.overdueMillis() < System.currentTimeMillis()) {
      states.add("overdue");
    }
    if (job.isPaused()) {
      states.add("paused");
    }
    if (open != null) {
      states.add(job.runningSinceMillis() == 0 ? "to be repeated" : "running in " + open.runner());
    }
    if (job.isRequested()) {
      states.add("run requested");
    }
    return states.isEmpty() ? "idle" : String.join(", ", states);
  }

  private static List<String> row(JobState.Entry it) {
    String planned = time(it.plannedMillis()) + (it.isManual() ? " (manual)" : "");
    if (it.ending() == JobState.Ending.SKIPPED) {
      return List.of(planned, "-", "skipped until " + time(it.startMillis()), "-", "-");
    }
    String duration = it.ending() == JobState.Ending.LOST ? "-" : it.durationMillis() + " ms";
    return List.of(planned, String.valueOf(it.attempt()), resultOf(it), duration, it.runner());
  }

  private static String resultOf(JobState.Entry it) {
    return it.ending().name().toLowerCase(Locale.ROOT)
        + (it.error().isEmpty() ? "" : " (" + it.error() + ")");
  }

  private static String time(long millis) {
    return millis >= JobState.NEVER ? "never" : Instant.ofEpochMilli(millis).toString();
  }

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
      description = "Prints the state of a job and its last 20 attempts, the newest first.")
  void show(@Parameters(paramLabel = "PATH", description = JOB) String path, @Mixin Display display)
      throws InterruptedException {
    display.show(quorate.context(), () -> new Details(require(path)));
  }

  @Command(
      name = "run",
      header = "Run a job now",
      footer = "quorate job run /billing/jobs/invoices",
      description = {
        "Requests one run, which is not a period. It also begins in a paused job, but only after"
            + " the present period.",
        "The command does not wait for the run. Its result appears in quorate job show."
      })
  void run(@Parameters(paramLabel = "PATH", description = JOB) String path)
      throws InterruptedException {
    JobZnodes.Status job = require(path);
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

  private JobZnodes.Status require(String path) throws InterruptedException {
    QuorateClient client = quorate.client.connect();
    Optional<JobZnodes.Status> job =
        client.join(RemoteTree.read(client, tree -> JobZnodes.statusAt(tree, path)));
    if (job.isEmpty()) {
      throw new CommandFailure(
          "there is no job at "
              + path
              + KIND.search(quorate, path).hint("Jobs", JobZnodes.Status::path));
    }
    return job.get();
  }
}
