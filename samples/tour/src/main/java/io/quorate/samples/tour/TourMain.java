package io.quorate.samples.tour;

import io.quorate.samples.tour.app.Mistake;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Runs the {@link Tour}. Exit code 0 if every check held, 1 if not, 2 for wrong arguments. */
@Command(
    name = "samples/bin/dev tour",
    description =
        "Three servers and an application of three processes: six acts, each with a fault in the"
            + " middle and a check at the end. Ctrl-C ends all of it.",
    sortOptions = false)
public final class TourMain implements Callable<Integer> {
  @Option(
      names = "--act",
      split = ",",
      paramLabel = "ACT",
      description = "Play only this one, or several: lock,leader.")
  private List<String> acts = List.of();

  @Option(
      names = "--break",
      split = ",",
      paramLabel = "CHECK",
      description =
          "Let the application make the mistake that this check must find: the tour ends with FAIL"
              + " and exit code 1.")
  private Set<Mistake> mistakes = EnumSet.noneOf(Mistake.class);

  @Option(names = "--keep", description = "Leave the servers running at the end, until Ctrl-C.")
  private boolean keep;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description = "Where data and logs go; default ${DEFAULT-VALUE}.")
  private Path directory = Path.of("samples", "tour", "target", "run");

  @Spec private CommandSpec spec = CommandSpec.create();

  public static void main(String[] args) {
    CommandLine command = new CommandLine(new TourMain());
    command.setCaseInsensitiveEnumValuesAllowed(true);
    command.setExpandAtFiles(false);
    command.setUsageHelpWidth(100);
    System.exit(command.execute(args));
  }

  /** The acts that were asked for, or all, in the order of the tour. */
  private List<Act> chosen() {
    List<String> known = Tour.ACTS.stream().map(Act::name).toList();
    for (String act : acts) {
      if (!known.contains(act)) {
        throw new ParameterException(
            spec.commandLine(), "--act: expected one of " + known + ", found " + act);
      }
    }
    return Tour.ACTS.stream().filter(act -> acts.isEmpty() || acts.contains(act.name())).toList();
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Narrator narrator = new Narrator();
    // Ctrl-C ends the JVM through here. If this process is killed otherwise, the others end because
    // their standard input does.
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> {
                  narrator.fallSilent();
                  ChildProcess.endAll();
                },
                "tour-cleaner"));
    return new Tour(new Tour.Options(directory, chosen(), mistakes, keep), narrator).run() ? 0 : 1;
  }
}
