package io.quorate.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.quorate.server.QuorateServer;
import io.quorate.server.transport.Await;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/**
 * Goal: one log line per server tells an operator why the leader changed. Method: captures the log
 * during a failover of real servers.
 */
class LogLinesTest extends ServerFixture {
  /** A log line and its level. */
  private record Line(Level level, String text) {}

  private final List<Line> lines = new CopyOnWriteArrayList<>();
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          lines.add(new Line(event.getLevel(), event.getFormattedMessage()));
        }
      };
  private final Logger logger = (Logger) LoggerFactory.getLogger(QuorateServer.class);
  private Level before = Level.INFO;

  @BeforeEach
  void capture() {
    before = logger.getLevel() == null ? Level.INFO : logger.getLevel();
    logger.setLevel(Level.INFO);
    appender.setContext(logger.getLoggerContext());
    appender.start();
    logger.addAppender(appender);
  }

  @AfterEach
  void release() {
    logger.detachAppender(appender);
    logger.setLevel(before);
  }

  /** Returns the lines that start with {@code beginning} and contain {@code part}. */
  private List<Line> lines(String beginning, String part) {
    return lines.stream()
        .filter(line -> line.text().startsWith(beginning) && line.text().contains(part))
        .toList();
  }

  private void awaitOne(String beginning, String part) {
    Await.until(
        () -> beginning + "... " + part + "; found " + lines,
        () -> lines(beginning, part).size() == 1);
  }

  private static String of(int server) {
    return "; server=" + server + " ";
  }

  @Test
  void killedLeader_isOneLinePerServerThatSaysWhy() {
    startSteady(0);
    for (int id = 1; id <= VOTERS; id++) {
      assertThat(lines("started; server=" + id + " version=", " clients=")).hasSize(1);
    }
    int leader = ensemble.leader();
    awaitOne("established: a quorum has stored the first entry of epoch ", of(leader));
    lines.clear();
    ensemble.kill(leader);
    int next = ensemble.leader();
    int third = third(leader, next);
    Await.until(
        () -> "server " + third + " synchronized; found " + lines,
        () -> !lines("synchronized by server " + next, of(third)).isEmpty());

    for (int survivor : List.of(next, third)) {
      assertThat(lines("leader lost: ", of(survivor)))
          .as("server %d: %s", survivor, lines)
          .singleElement()
          .satisfies(
              line -> {
                assertThat(line.text()).contains(" server " + leader + " ");
                assertThat(line.level()).isEqualTo(Level.INFO);
              });
    }
    assertThat(lines("leader", of(leader))).as("of the dead").isEmpty();
    assertThat(lines("elected leader of epoch ", of(next)))
        .as("%s", lines)
        .singleElement()
        .satisfies(line -> assertThat(line.text()).contains("votes ").contains(" granted"));
    awaitOne("established: a quorum has stored the first entry of epoch ", of(next));
  }
}
