package io.quorate.server.cli.members;

import io.quorate.data.internal.ServerStatus;
import io.quorate.data.internal.Zxid;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.CliContext;
import io.quorate.server.cli.io.Display;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.cli.io.QuitKey;
import io.quorate.server.cli.shell.Shell;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jline.terminal.Terminal;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/** {@code quorate top}. Like {@code status}, it also works without a quorum. */
@Command(
    name = "top",
    header = "Show the load of all servers each second",
    footer = "quorate top",
    description =
        "Shows the load and the problems of all members each second, until you press q or Ctrl-C.")
@Traits(group = Traits.Group.OPERATE)
public final class TopCommand implements Callable<Integer> {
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

  public TopCommand(QuorateCommand quorate) {
    this.quorate = quorate;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    CliContext context = quorate.context();
    context.stop().arm();
    Terminal ofShell = quorate.shell == null ? null : quorate.shell.terminal();
    if (ofShell != null) {
      showUntilQ(ofShell);
    } else if (context.terminal()) {
      try (Terminal terminal = Shell.openTerminal()) {
        terminal.handle(Terminal.Signal.INT, signal -> context.stop().request());
        showUntilQ(terminal);
      }
    } else {
      do {
        context.out().println(frame());
      } while (!context.out().checkError() && !context.stop().await(Display.INTERVAL));
    }
    return ExitCodes.OK;
  }

  private void showUntilQ(Terminal terminal) throws IOException, InterruptedException {
    CliContext context = quorate.context();
    try (QuitKey key = new QuitKey(terminal)) {
      do {
        // One write, so that the screen does not flicker.
        context.out().print(CLEAR_SCREEN + frame() + "Press q to quit.\n");
      } while (!context.out().checkError()
          && !key.await(Display.INTERVAL)
          && !context.stop().isRequested());
    }
  }

  private String frame() throws InterruptedException {
    // A server that hangs must not freeze the rows of the others.
    Survey survey =
        Survey.take(
            quorate.client.builder().requestTimeout(Duration.ofSeconds(2)),
            quorate.client.connectString().addresses());
    List<String> lines = new ArrayList<>(survey.table(HEADINGS, this::row));
    lines.addAll(survey.alarms());
    return String.join("\n", lines) + "\n";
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
