package io.quorate.server.cli;

import ch.qos.logback.classic.spi.LogbackServiceProvider;
import io.quorate.server.threads.Lazy;
import org.jspecify.annotations.Nullable;
import org.slf4j.ILoggerFactory;
import org.slf4j.Logger;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.NOP_FallbackServiceProvider;

/**
 * Starts Logback at the first line above the level DEBUG. Most runs of a tool such as {@code
 * quorate lock} log nothing, and Logback would take a sixth of their time.
 */
public final class LateLogging extends NOP_FallbackServiceProvider implements ILoggerFactory {
  private final Lazy<ILoggerFactory> logback = new Lazy<>(LateLogging::startLogback);

  private static ILoggerFactory startLogback() {
    LogbackServiceProvider provider = new LogbackServiceProvider();
    provider.initialize();
    return provider.getLoggerFactory();
  }

  @Override
  public ILoggerFactory getLoggerFactory() {
    return this;
  }

  @Override
  public Logger getLogger(String name) {
    return new LateLogger(name);
  }

  private final class LateLogger extends LegacyAbstractLogger {
    LateLogger(String name) {
      this.name = name;
    }

    private Logger target() {
      return logback.get().getLogger(name);
    }

    @Override
    public boolean isTraceEnabled() {
      return false;
    }

    @Override
    public boolean isDebugEnabled() {
      return false;
    }

    @Override
    public boolean isInfoEnabled() {
      return target().isInfoEnabled();
    }

    @Override
    public boolean isWarnEnabled() {
      return target().isWarnEnabled();
    }

    @Override
    public boolean isErrorEnabled() {
      return target().isErrorEnabled();
    }

    @Override
    protected @Nullable String getFullyQualifiedCallerName() {
      return null;
    }

    @Override
    protected void handleNormalizedLoggingCall(
        Level level,
        @Nullable Marker marker,
        String pattern,
        Object @Nullable [] arguments,
        @Nullable Throwable cause) {
      target()
          .atLevel(level)
          .setCause(cause)
          .log(pattern, arguments == null ? new Object[0] : arguments);
    }
  }
}
