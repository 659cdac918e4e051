package io.quorate.server.cli.server;

import io.quorate.server.cli.io.CliContext;
import org.slf4j.LoggerFactory;

/**
 * Prints the lines of {@code quorate server} that the server does not log itself. With {@code
 * QUORATE_LOG_FORMAT=json}, they go through the logger too, so that each line is JSON.
 */
public record ServerOutput(CliContext context) {
  private boolean logsJson() {
    return context.environment().get("QUORATE_LOG_FORMAT").equals("json");
  }

  void info(String text) {
    if (logsJson()) {
      LoggerFactory.getLogger(ServerCommand.class).info(text);
    } else {
      context.out().println(text);
    }
  }

  void warning(String text) {
    if (logsJson()) {
      LoggerFactory.getLogger(ServerCommand.class).warn(text);
    } else {
      context.err().println(text);
    }
  }

  public void error(String text) {
    if (logsJson()) {
      LoggerFactory.getLogger(ServerCommand.class).error(text);
    } else {
      context.err().println(text);
    }
  }
}
