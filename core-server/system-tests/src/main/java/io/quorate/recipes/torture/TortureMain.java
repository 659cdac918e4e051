package io.quorate.recipes.torture;

import io.quorate.recipes.torture.Torture.Size;
import io.quorate.server.cli.launcher.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code samples/bin/dev torture}: exit status 0 if everything is as promised, 1 if not. */
@Command(
    name = "torture",
    mixinStandardHelpOptions = true,
    description = "All recipes at once, among servers and clients that are killed, stopped, cut.")
public final class TortureMain implements Callable<Integer> {
  @Option(names = "--minutes", description = "How long things fail; default ${DEFAULT-VALUE}.")
  private double minutes = Size.FULL.lasts().toMinutes();

  @Option(names = "--seed", description = "For the faults; drawn and printed if not given.")
  private long seed = System.nanoTime() & 0xffffff;

  @Option(names = "--processes", description = "Of clients; default ${DEFAULT-VALUE}.")
  private int processes = Size.FULL.processes();

  @Option(names = "--clients", description = "In each process; default ${DEFAULT-VALUE}.")
  private int clients = Size.FULL.clients();

  @Option(names = "--session", description = "Session timeout, ms; default ${DEFAULT-VALUE}.")
  private long sessionMillis = Size.FULL.sessionTimeout().toMillis();

  @Option(names = "--dir", description = "For data, logs and histories; kept. Else kept on FAIL.")
  private @Nullable Path directory;

  @Option(names = "--judge", description = "Only judge the histories that an earlier run left.")
  private @Nullable Path judged;

  public static void main(String[] args) {
    System.exit(new CommandLine(new TortureMain()).execute(args));
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (judged != null) {
      List<String> problems = Torture.judge(judged, System.out);
      problems.forEach(System.out::println);
      return problems.isEmpty() ? 0 : 1;
    }
    Path given = directory;
    Path used =
        given == null
            ? Files.createTempDirectory("quorate-torture")
            : Files.createDirectories(given.toAbsolutePath());
    System.out.println("seed " + seed + ", data, logs and histories in " + used);
    Size size =
        new Size(
            Duration.ofMillis((long) (minutes * 60_000)),
            processes,
            clients,
            Duration.ofMillis(sessionMillis));
    List<String> problems = new Torture(System.out, used, size, seed).run();
    problems.forEach(System.out::println);
    System.out.println(problems.isEmpty() ? "PASS" : "FAIL, seed " + seed + ", see " + used);
    if (problems.isEmpty() && given == null) {
      Directories.delete(used);
    }
    return problems.isEmpty() ? 0 : 1;
  }
}
