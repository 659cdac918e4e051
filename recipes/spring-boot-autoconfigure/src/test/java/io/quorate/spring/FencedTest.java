package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.recipes.jdbc.TestDatabase;
import io.quorate.server.embedded.EmbeddedEnsemble;
import io.quorate.server.embedded.QuorateEnsemble;
import java.util.Map;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import reactor.core.publisher.Mono;

/** {@link Fenced} on each supported database, and the methods that it refuses. */
class FencedTest {
  @Nested
  class H2 extends FencedContract {
    @Override
    TestDatabase kind() {
      return TestDatabase.H2;
    }
  }

  @Nested
  @Tag("slow")
  class Sqlite extends FencedContract {
    @Override
    TestDatabase kind() {
      return TestDatabase.SQLITE;
    }
  }

  @Nested
  @Tag("programs")
  class Postgres extends FencedContract {
    @Override
    TestDatabase kind() {
      return TestDatabase.POSTGRESQL;
    }
  }

  @Nested
  @Tag("programs")
  class MySql extends FencedContract {
    @Override
    TestDatabase kind() {
      return TestDatabase.mySqlOrMariaDb();
    }
  }

  static class WithoutLock {
    @Fenced
    public void run() {}
  }

  static class WithoutDatabase {
    @Locked("/locks/a")
    @Fenced
    public void run() {}
  }

  static class OwnTransaction {
    @Locked("/locks/a")
    @Fenced
    @Transactional(propagation = Propagation.REQUIRES_NEW)
    public void run() {}
  }

  static class NoTransaction {
    @Locked("/locks/a")
    @Fenced
    @Transactional(propagation = Propagation.NOT_SUPPORTED)
    public void run() {}
  }

  static class OtherThread {
    @Locked("/locks/a")
    @Fenced
    public Mono<Void> run() {
      return Mono.empty();
    }
  }

  @Nested
  @QuorateEnsemble(servers = 1)
  class Refused {
    @RegisterExtension final Applications applications = new Applications();

    @Test
    void workThatCouldEscapeTheFence_failsTheStart(EmbeddedEnsemble ensemble) {
      Map.of(
              WithoutLock.class,
              "needs @Locked, @LeaderOnly, @ScheduledJob or @QueueListener",
              WithoutDatabase.class,
              "needs one transaction manager",
              OwnTransaction.class,
              "@EnableTransactionManagement",
              NoTransaction.class,
              "REQUIRED or REQUIRES_NEW",
              OtherThread.class,
              "belongs to one thread")
          .forEach(
              (bean, message) ->
                  assertThat(applications.refusal(ensemble, bean))
                      .contains("@Fenced cannot protect " + bean.getName(), message));
    }
  }
}
