package io.quorate.recipes.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.recipes.internal.attempts.AttemptTimeout;
import io.quorate.recipes.jdbc.FencedTransactions;
import io.quorate.recipes.jdbc.TestDatabase;
import io.quorate.recipes.jdbc.TestGrant;
import io.quorate.recipes.job.internal.JobLedger;
import io.quorate.recipes.job.internal.JobOrder;
import io.quorate.recipes.job.internal.JobState;
import io.quorate.recipes.job.internal.RunFence;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Goal: the SQL of a period takes effect once, in whatever order the periods come. */
class PeriodFenceTest {
  private long token;
  private FencedTransactions transactions;

  @ParameterizedTest
  @EnumSource(names = {"H2", "SQLITE"})
  void periodsInAnyOrder_commitOnce(TestDatabase kind) throws Exception {
    check(kind);
  }

  @Tag("programs")
  @Test
  void periodsInAnyOrder_commitOnce_onDatabaseServers() throws Exception {
    check(TestDatabase.POSTGRESQL);
    check(TestDatabase.mySqlOrMariaDb());
  }

  private void check(TestDatabase kind) throws Exception {
    try (TestDatabase.Running database = kind.start();
        Connection admin = database.connect();
        HikariDataSource pool = new HikariDataSource()) {
      pool.setJdbcUrl(database.url());
      pool.setUsername(database.user());
      transactions = FencedTransactions.on(pool);
      SplittableRandom dice = new SplittableRandom(1);
      Set<Integer> committed = new HashSet<>();
      for (int step = 0; step < 150; step++) {
        int period = dice.nextBoolean() ? 1 + step / 2 : 1 + dice.nextInt(80);
        assertThat(commits(period, false)).as("period %d", period).isEqualTo(committed.add(period));
      }

      // A library of format 1 commits a period, and perhaps others before it.
      try (Statement older = admin.createStatement()) {
        older.execute("UPDATE quorate_fence SET token = 100000 WHERE path = '/job/job-state'");
      }
      assertThat(List.of(commits(100, false), commits(101, false))).containsExactly(false, true);
      assertThatThrownBy(() -> commits(99, false)).hasMessageContaining("--force");
      assertThat(List.of(commits(99, true), commits(99, true))).containsExactly(true, false);

      for (int period = 103; period < 300; period += 2) {
        assertThat(commits(period, false)).isTrue();
      }
      assertThatThrownBy(() -> commits(103, false)).hasMessageContaining("does not know");
      assertThat(List.of(commits(290, false), commits(291, false))).containsExactly(true, false);
      try (Statement query = admin.createStatement();
          ResultSet rows = query.executeQuery("SELECT COUNT(*) FROM quorate_fence")) {
        rows.next();
        assertThat(rows.getInt(1)).isLessThan(140);
      }
    }
  }

  private boolean commits(int second, boolean isForced) throws SQLException {
    long planned = second * 1_000L;
    JobRun run =
        new JobRun(
            new RunFence(
                new TestGrant("/", "/job", ++token),
                new JobLedger.Run(
                    planned, planned - 1_000, isForced ? JobOrder.Action.FORCE : null, 0),
                new AttemptTimeout(null, System::nanoTime, (delay, action) -> () -> {})),
            new JobState.Attempt(planned, false, 1, 0, 0, "a"));
    AtomicBoolean hasRun = new AtomicBoolean();
    transactions.run(run, connection -> hasRun.set(true));
    return hasRun.get();
  }
}
