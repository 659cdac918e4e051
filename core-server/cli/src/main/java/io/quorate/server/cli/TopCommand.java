package io.quorate.server.cli;

import io.quorate.data.ServerStatus;
import io.quorate.data.Zxid;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/** {@code quorate top}. Like {@code status}, it also works without a quorum. */
@Command(
    name = "top",
    description = "Shows the load and the problems of all members each second, until Ctrl-C.")
final class TopCommand implements Callable<Integer> {
  private static final String CLEAR_SCREEN = "\033[H\033[J";
  private static final List<String> HEADINGS =
      List.of(
          "SERVER",
          "ID",
          "ROLE",
          "LAG",
          "WRITES/S",
          "SESSIONS",
          "CONNS",
          "WATCHES",
          "ZNODES",
          "UP");

  private final QuorateCommand quorate;

  /** The previous answer of each server, for the rates. */
  private final Map<String, ServerStatus> earlier = new HashMap<>();

  TopCommand(QuorateCommand quorate) {
    this.quorate = quorate;
  }

  @Override
  public Integer call() throws InterruptedException {
    CliContext context = quorate.context();
    context.stop().arm();
    do {
      // A server that hangs must not freeze the rows of the others.
      Survey survey =
          Survey.take(
              quorate.client.builder().requestTimeout(Duration.ofSeconds(2)),
              quorate.client.connectString().addresses());
      List<String> lines = new ArrayList<>(survey.table(HEADINGS, this::row));
      lines.addAll(survey.alarms());
      // One write, so that the screen does not flicker.
      String frame = String.join("\n", lines) + "\n";
      context.out().print(context.terminal() ? CLEAR_SCREEN + frame : frame + "\n");
    } while (!context.out().checkError() && !context.stop().await(Display.INTERVAL));
    return ExitCodes.OK;
  }

  private List<String> row(String server, ServerStatus status) {
    return List.of(
        server,
        String.valueOf(status.serverId()),
        status.role(),
        StatusCommand.lag(status),
        writesPerSecond(earlier.put(server + " " + status.serverId(), status), status),
        String.valueOf(status.sessions()),
        String.valueOf(status.connections()),
        String.valueOf(status.watches()),
        String.valueOf(status.znodes()),
        Display.brief(Duration.ofMillis(status.uptimeMillis())));
  }

  /** Each write has a zxid of its own. The zxids of different epochs are not consecutive. */
  private static String writesPerSecond(@Nullable ServerStatus before, ServerStatus now) {
    if (before == null || Zxid.epoch(before.appliedZxid()) != Zxid.epoch(now.appliedZxid())) {
      return "-";
    }
    long writes = now.appliedZxid() - before.appliedZxid();
    long millis = now.uptimeMillis() - before.uptimeMillis();
    return writes < 0 || millis <= 0 ? "-" : String.valueOf(Math.round(1000.0 * writes / millis));
  }
}
