package io.quorate.server.cli.io;

import io.quorate.client.SessionLostException;
import io.quorate.client.UnavailableException;
import io.quorate.server.json.JsonLine;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import picocli.CommandLine.Option;

/** The options and the output of commands that show a state. */
public final class Display {
  public static final Duration INTERVAL = Duration.ofSeconds(1);

  @Option(names = "--json", description = "Print one line of JSON.")
  private boolean json;

  @Option(
      names = "--watch",
      description = "Read again each second until Ctrl-C, and print the result if it has changed.")
  private boolean watch;

  /** A state as text. The components of the record are its JSON, so scripts depend on them. */
  public interface View {
    public List<String> lines();
  }

  /** Reads a state from the servers. */
  public interface Source<V> {
    public V read() throws InterruptedException;
  }

  /** Prints a state, and returns the last one that it has printed. */
  public <V extends Record & View> V show(CliContext context, Source<V> source)
      throws InterruptedException {
    if (watch) {
      context.stop().arm();
    }
    V shown = source.read();
    print(context, shown);
    while (watch && !context.out().checkError() && !context.stop().await(INTERVAL)) {
      try {
        V now = source.read();
        if (!now.equals(shown)) {
          context.out().print(json ? "" : "\n");
          print(context, now);
          shown = now;
        }
      } catch (UnavailableException | SessionLostException e) {
        context.err().println("quorate: " + e.getMessage()); // the client reconnects by itself
      }
    }
    return shown;
  }

  public boolean watches() {
    return watch;
  }

  private <V extends Record & View> void print(CliContext context, V view) {
    (json ? List.of(JsonLine.of(view)) : view.lines()).forEach(context.out()::println);
  }

  /** Returns a time in whole seconds, and how long ago it was by the clock of this machine. */
  public static String time(long millis) {
    Duration age = Duration.ofMillis(Math.max(0, System.currentTimeMillis() - millis));
    return Instant.ofEpochSecond(millis / 1000) + " (" + brief(age) + " ago)";
  }

  /** Returns a duration in the largest unit that gives at least 2. */
  public static String brief(Duration time) {
    if (time.toDays() >= 2) {
      return time.toDays() + "d";
    }
    if (time.toHours() >= 2) {
      return time.toHours() + "h";
    }
    return time.toMinutes() >= 2 ? time.toMinutes() + "m" : time.toSeconds() + "s";
  }
}
