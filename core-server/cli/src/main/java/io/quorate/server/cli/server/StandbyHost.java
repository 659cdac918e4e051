package io.quorate.server.cli.server;

import io.quorate.server.cli.io.CliContext;
import io.quorate.server.config.ServerConfig;
import io.quorate.server.zookeeper.standby.Standby;

/** Connects a {@link Standby} with the process of {@code quorate server}. */
record StandbyHost(CliContext context, ServerConfig config) implements Standby.Host {
  @Override
  public void info(String text) {
    new ServerOutput(context).info(text);
  }

  @Override
  public void warning(String text) {
    new ServerOutput(context).warning(text);
  }

  @Override
  public boolean stops() {
    return context.stop().isRequested();
  }

  @Override
  public void warmUp() {}
}
