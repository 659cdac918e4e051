package io.quorate.server.cli;

import org.slf4j.ILoggerFactory;
import org.slf4j.Logger;
import org.slf4j.helpers.NOPLogger;
import org.slf4j.helpers.NOP_FallbackServiceProvider;

/**
 * Discards the logs of most tools. With SLF4J's own provider for this purpose, Netty and Micrometer
 * would write their warnings through {@code java.util.logging}.
 */
public final class NoLogging extends NOP_FallbackServiceProvider implements ILoggerFactory {
  @Override
  public ILoggerFactory getLoggerFactory() {
    return this;
  }

  @Override
  public Logger getLogger(String name) {
    return NOPLogger.NOP_LOGGER;
  }
}
