package io.quorate.server.faults;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import io.quorate.server.transport.Await;
import org.slf4j.LoggerFactory;

/** Keeps everything that Quorate logs, at every level and with stack traces. */
public final class CapturedLog extends AppenderBase<ILoggingEvent> implements AutoCloseable {
  private final StringBuffer text = new StringBuffer();
  private final Logger logger = (Logger) LoggerFactory.getLogger("io.quorate");
  private final Level before = logger.getLevel();

  public CapturedLog() {
    setContext(logger.getLoggerContext());
    start();
    logger.setLevel(Level.TRACE);
    logger.setAdditive(false);
    logger.addAppender(this);
  }

  @Override
  protected void append(ILoggingEvent event) {
    text.append(
        event.getLevel()
            + " "
            + event.getFormattedMessage()
            + "\n"
            + ThrowableProxyUtil.asString(event.getThrowableProxy()));
  }

  public String text() {
    return text.toString();
  }

  /** Waits until the log contains a text. */
  public void await(String part) {
    Await.until(() -> "'" + part + "' in the log:\n" + text, () -> text().contains(part));
  }

  @Override
  public void close() {
    logger.detachAppender(this);
    logger.setAdditive(true);
    logger.setLevel(before);
  }
}
