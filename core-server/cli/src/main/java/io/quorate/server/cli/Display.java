package io.quorate.server.cli;

import io.quorate.client.SessionLostException;
import io.quorate.client.UnavailableException;
import io.quorate.server.admin.RecordJson;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import picocli.CommandLine.Option;

/** The options and the output of commands that show a state. */
final class Display {
  static final Duration INTERVAL = Duration.ofSeconds(1);

  @Option(names = "--json", description = "Print one line of JSON.")
  private boolean json;

  @Option(
      names = "--watch",
      description = "Read again each second until Ctrl-C, and print the result if it has changed.")
  private boolean watch;

  /** A state as text. The components of the record are its JSON, so scripts depend on them. */
  interface View {
    List<String> lines();
  }

  /** Reads a state from the servers. */
  interface Source<V> {
    V read() throws InterruptedException;
  }

  <V extends Record & View> void show(CliContext context, Source<V> source)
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
  }

  /** Fails if the path of a search does not exist. With --watch it may come and go. */
  <T> RecipeSearch<T> require(RecipeSearch<T> search) {
    if (!search.exists() && !watch) {
      throw new CommandFailure(ExitCodes.FAILED, "znode " + search.root() + " does not exist");
    }
    return search;
  }

  private <V extends Record & View> void print(CliContext context, V view) {
    (json ? List.of(RecordJson.of(view)) : view.lines()).forEach(context.out()::println);
  }

  /** Returns a time in whole seconds, and how long ago it was by the clock of this machine. */
  static String time(long millis) {
    Duration age = Duration.ofMillis(Math.max(0, System.currentTimeMillis() - millis));
    return Instant.ofEpochSecond(millis / 1000) + " (" + brief(age) + " ago)";
  }

  /** Returns a duration in the largest unit that gives at least 2. */
  static String brief(Duration time) {
    if (time.toDays() >= 2) {
      return time.toDays() + "d";
    }
    if (time.toHours() >= 2) {
      return time.toHours() + "h";
    }
    return time.toMinutes() >= 2 ? time.toMinutes() + "m" : time.toSeconds() + "s";
  }
}
