package io.quorate.server.cli.server;

import io.quorate.server.cli.io.CliContext;
import java.io.PrintStream;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Prints the lines of {@code quorate server} that the server does not log itself. With {@code
 * QUORATE_LOG_FORMAT=json}, they go through the logger too, so that each line is JSON.
 */
public record ServerOutput(CliContext context) {
  void info(String text) {
    print(Level.INFO, context.out(), text);
  }

  void warning(String text) {
    print(Level.WARN, context.err(), text);
  }

  public void error(String text) {
    print(Level.ERROR, context.err(), text);
  }

  private void print(Level level, PrintStream plain, String text) {
    if (context.environment().get("QUORATE_LOG_FORMAT").equals("json")) {
      LoggerFactory.getLogger(ServerCommand.class).atLevel(level).log(text);
    } else {
      plain.println(text);
    }
  }
}
