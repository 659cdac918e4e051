package io.quorate.recipes.jdbc;

import static java.sql.Connection.TRANSACTION_READ_COMMITTED;
import static java.sql.Connection.TRANSACTION_READ_UNCOMMITTED;
import static java.sql.Connection.TRANSACTION_REPEATABLE_READ;
import static java.sql.Connection.TRANSACTION_SERIALIZABLE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.quorate.client.GrantLostException;
import io.quorate.client.LogLines;
import io.quorate.recipes.ForwardingGrant;
import io.quorate.recipes.Grant;
import io.quorate.recipes.PausedCalls;
import io.quorate.recipes.jdbc.internal.CleanUp;
import io.quorate.recipes.jdbc.internal.Dialect;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.sql.SQLTransientException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import javax.sql.DataSource;
import org.hibernate.Session;
import org.hibernate.cfg.AvailableSettings;
import org.hibernate.cfg.Configuration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The promises of {@link FencedTransactions}, for each database. "ShedLock 145" refers to
 * https://github.com/lukas-krecan/ShedLock/issues/145.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class FencingContract {
  static final String LOCK = "/locks/invoice-7";
  static final Grant OLD = new TestGrant(LOCK, 100);
  static final Grant NEW = new TestGrant(LOCK, 200);
  static final Grant OTHER = new TestGrant("/locks/other", 1);

  final ExecutorService threads = Executors.newCachedThreadPool();

  /** Opens a new connection for each call. */
  final DataSource source = source(this::connect);

  private final TestDatabase kind;
  TestDatabase.Running database;

  /** Prepares and inspects the data, in auto-commit mode. */
  private Connection admin;

  FencingContract(TestDatabase kind) {
    this.kind = kind;
  }

  /** Returns the number of transactions that wait for a database lock. */
  abstract int waiters() throws SQLException;

  /** Makes the connection give up soon when it waits for a database lock. */
  abstract String shortLockTimeout();

  /** Returns the statements for unsafe tables that only this database has. */
  abstract List<String> ownUnsafeTables();

  Connection connect() throws SQLException {
    return database.connect();
  }

  @BeforeAll
  void startDatabase() throws Exception {
    database = kind.start();
    admin = connect();
    execute("CREATE TABLE invoice (id INT PRIMARY KEY, state VARCHAR(20))");
    execute("INSERT INTO invoice VALUES (7, 'open')");
  }

  @BeforeEach
  void reset() throws SQLException {
    execute("DROP TABLE IF EXISTS quorate_fence");
    write(admin, "open");
  }

  @AfterAll
  void stopDatabase() throws SQLException {
    threads.shutdownNow();
    try (TestDatabase.Running running = database) {
      admin.close();
    }
  }

  @Nested
  class Items extends ItemContract {
    Items() {
      super(FencingContract.this);
    }
  }

  @Nested
  class Puts extends OutboxContract {
    Puts() {
      super(FencingContract.this);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void holderPausedBeforeAnyCall_writesBeforeTheNextHolderReadsOrNotAtAll(boolean rowExists)
      throws Exception {
    int refused = 0;
    int committed = 0;
    try (Connection first = connect();
        Connection second = connect()) {
      FencedTransactions unpaused = prepared(only(second));
      for (int call = 0; ; call++) {
        execute("DELETE FROM quorate_fence WHERE path LIKE '/%'");
        write(admin, "open");
        if (rowExists) {
          unpaused.run(OLD, connection -> {});
        }
        PausedCalls paused = new PausedCalls(call);
        AtomicBoolean armed = new AtomicBoolean();
        DataSource plain = only(first);
        DataSource pausing = paused.of(DataSource.class, plain);
        FencedTransactions transactions =
            prepared(source(() -> (armed.get() ? pausing : plain).getConnection()));
        armed.set(true);
        Future<String> old = threads.submit(() -> bill(transactions, OLD, "old"));
        if (!paused.awaitPause(old)) {
          break;
        }
        Future<String> next = threads.submit(() -> bill(unpaused, NEW, "new"));
        awaitWaiters(1, next);
        paused.resume();

        boolean oldCommitted = succeeds(old);
        assertThat(get(next))
            .as("what the next holder read when the old one was paused before call %d", call)
            .isEqualTo(oldCommitted ? "old" : "open");
        assertThat(state()).isEqualTo("new");
        refused += oldCommitted ? 0 : 1;
        committed += oldCommitted ? 1 : 0;
      }
    }
    assertThat(refused).isGreaterThan(2);
    assertThat(committed).isGreaterThan(2);
  }

  /** ShedLock 364. The old holder repeats its token, so its check changes no value. */
  @ParameterizedTest
  @MethodSource("isolationLevels")
  void holderPausedAfterItsCheck_commits_andTheNextHolderSeesIt(int isolation) throws Exception {
    commitWhileTheNextHolderWaits(with(isolation));
  }

  final void commitWhileTheNextHolderWaits(DataSource strict) throws Exception {
    FencedTransactions transactions = prepared(strict);
    transactions.run(OLD, connection -> {});
    try (Connection old = begin(strict)) {
      transactions.check(old, OLD);
      Future<String> next = threads.submit(() -> bill(transactions, NEW, "new"));
      awaitWaiters(1, next);
      write(old, "old");
      old.commit();

      assertThat(get(next)).isEqualTo("old");
    }
    assertThatThrownBy(() -> bill(transactions, OLD, "late"))
        .isInstanceOf(GrantLostException.class);
  }

  /** The first check also verifies the table. That must not leave it with an old snapshot. */
  @ParameterizedTest
  @MethodSource("isolationLevels")
  void checkWithoutPrepare_seesThePreviousCommit_orAsksForARetry(int isolation) throws Exception {
    FencedTransactions transactions = prepared(source);
    transactions.run(OLD, connection -> {});
    try (Connection old = begin(source);
        Connection connection = begin(with(isolation))) {
      transactions.check(old, OLD);
      FencedTransactions fresh = FencedTransactions.on(source);
      Future<String> next =
          threads.submit(
              () -> {
                try {
                  fresh.check(connection, NEW);
                } catch (SQLTransactionRollbackException e) {
                  connection.rollback();
                  fresh.check(connection, NEW);
                }
                return read(connection);
              });
      awaitWaiters(1, next);
      write(old, "old");
      old.commit();

      assertThat(get(next)).isEqualTo("old");
      connection.commit();
    }
    assertThat(lockRows()).containsExactly(LOCK);
  }

  List<Integer> isolationLevels() {
    return List.of(
        TRANSACTION_READ_UNCOMMITTED,
        TRANSACTION_READ_COMMITTED,
        TRANSACTION_REPEATABLE_READ,
        TRANSACTION_SERIALIZABLE);
  }

  @Test
  void holderThatLostTheLock_learnsBothTokens_andWritesNothing() throws SQLException {
    bill(source, NEW, "new");

    assertThatThrownBy(() -> bill(source, OLD, "old"))
        .isInstanceOf(GrantLostException.class)
        .hasMessageContainingAll(LOCK, "token is 100", "token 200");
    assertThat(state()).isEqualTo("new");
  }

  @Test
  void oneHolder_writesRepeatedly_andEachLockHasAReadableRow() throws SQLException {
    bill(source, OLD, "first");
    bill(source, OLD, "second");
    bill(source, OTHER, "third");
    bill(source, OLD, "fourth");

    assertThat(state()).isEqualTo("fourth");
    assertThat(column("SELECT token FROM quorate_fence WHERE path = '" + LOCK + "'"))
        .containsExactly("100");
  }

  /** ShedLock 145 and 3067: a name that was too long for its column. */
  @Test
  void similarAndLongPaths_haveTheirOwnRows() throws SQLException {
    StringBuilder incompressible = new StringBuilder("/locks/");
    new Random(7).ints(6000, 'a', 'z').forEach(incompressible::appendCodePoint);
    List<String> paths = new ArrayList<>();
    for (String name :
        List.of(
            "aB",
            "Ab",
            "ab",
            "ab ",
            "ab  ",
            "ab_",
            "ab?",
            "äb",
            "a\u0308b",
            "ss",
            "ß",
            "😀",
            "😁",
            "a\\b",
            "a'b")) {
      paths.add("/locks/" + name);
    }
    for (int length : new int[] {254, 255, 256, 6000}) {
      paths.add(incompressible.substring(0, length - 1) + "1");
      paths.add(incompressible.substring(0, length - 1) + "2");
    }
    try (Connection connection = connect()) {
      FencedTransactions transactions = FencedTransactions.on(only(connection));
      // The tokens fall, so a path that shares a row with an earlier path is refused.
      long token = Long.MAX_VALUE;
      for (String path : paths) {
        transactions.run(new TestGrant(path, token--), c -> {});
      }
      for (String path : paths) {
        assertThatThrownBy(() -> transactions.run(new TestGrant(path, 1), c -> {}))
            .isInstanceOf(GrantLostException.class);
      }
    }
    assertThat(lockRows())
        .hasSameSizeAs(paths)
        .contains("/locks/aB", "/locks/Ab")
        .allMatch(key -> key.startsWith("/locks/"));
  }

  @Test
  void workThatFails_isRolledBack_andItsExceptionArrives() throws SQLException {
    assertThatThrownBy(() -> FencedTransactions.on(source).run(OLD, FencingContract::failHalfway))
        .isInstanceOf(SQLException.class)
        .hasMessage("no");
    assertThat(state()).isEqualTo("open");
  }

  @ParameterizedTest
  @ValueSource(strings = {"rollback", "setAutoCommit", "close"})
  void failingCleanup_hidesNoException_andCommitsNothing(String method) throws SQLException {
    AtomicBoolean broken = new AtomicBoolean();
    FencedTransactions transactions = FencedTransactions.on(failing(method, broken));

    assertThatThrownBy(
            () ->
                transactions.run(
                    OLD,
                    connection -> {
                      broken.set(true);
                      failHalfway(connection);
                    }))
        .hasMessage("no")
        .hasSuppressedException(new SQLException(method));
    assertThat(state()).isEqualTo("open");
  }

  /** A caller that got an exception would repeat work that is already committed. */
  @ParameterizedTest
  @ValueSource(strings = {"setAutoCommit", "close"})
  void failingCleanupAfterTheCommit_isNoFailure(String method) throws SQLException {
    AtomicBoolean broken = new AtomicBoolean();

    FencedTransactions.on(failing(method, broken))
        .run(
            OLD,
            connection -> {
              broken.set(true);
              write(connection, "paid");
            });

    assertThat(state()).isEqualTo("paid");
  }

  @Test
  void endlessConflicts_endAfterABoundedNumberOfAttempts() throws SQLException {
    AtomicBoolean broken = new AtomicBoolean();
    AtomicInteger attempts = new AtomicInteger();
    Interceptor conflict =
        (real, method, arguments) -> {
          if (broken.get()
              && method.equals("prepareStatement")
              && arguments[0].toString().contains("quorate_fence")) {
            assertThat(attempts.incrementAndGet()).isLessThanOrEqualTo(100);
            throw new SQLException("conflict", "40001");
          }
          return true;
        };
    FencedTransactions transactions = prepared(source(() -> intercept(connect(), conflict)));
    broken.set(true);

    assertThatThrownBy(() -> bill(transactions, OLD, "x"))
        .isInstanceOf(SQLTransactionRollbackException.class)
        .hasMessageContaining(LOCK);
    assertThat(attempts).hasValue(100);
  }

  @Test
  void conflictOfTheWork_isNotRetried() {
    AtomicInteger runs = new AtomicInteger();
    SQLException conflict = new SQLTransactionRollbackException("conflict", "40001");

    assertThatThrownBy(
            () ->
                FencedTransactions.on(source)
                    .run(
                        OLD,
                        connection -> {
                          runs.incrementAndGet();
                          throw conflict;
                        }))
        .isSameAs(conflict);
    assertThat(runs).hasValue(1);
  }

  /** The holder has either updated the row, or inserted it. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void waitForAHolderThatHangs_endsInTime(boolean rowExists) throws SQLException {
    FencedTransactions transactions = prepared(source);
    if (rowExists) {
      transactions.run(OLD, connection -> {});
    }
    try (Connection old = begin(source);
        Connection next = begin(source)) {
      transactions.check(old, OLD);
      if (kind == TestDatabase.H2 || kind == TestDatabase.SQLITE) {
        execute(next, shortLockTimeout());
      }

      Throwable failure = catchThrowable(() -> transactions.check(next, NEW, Duration.ZERO));

      assertThat(failure).isInstanceOf(SQLTransientException.class).hasMessageContaining(LOCK);
      if (kind == TestDatabase.POSTGRESQL) {
        String pid = column(old, "SELECT pg_backend_pid()").get(0);
        assertThat(failure).hasMessageContaining("pg_terminate_backend(" + pid + ")");
      }
      old.rollback();
    }
    assertThat(bill(transactions, NEW, "new")).isEqualTo("open");
  }

  @Test
  void lockTimeout_endsTheWait_withAnExceptionThatAllowsARetry() throws SQLException {
    try (Connection old = begin(source);
        Connection impatient = connect()) {
      execute(impatient, shortLockTimeout());
      FencedTransactions transactions = prepared(only(impatient));
      transactions.run(OLD, connection -> {});
      transactions.check(old, OLD);

      assertThatThrownBy(() -> bill(transactions, NEW, "new"))
          .isInstanceOf(SQLTransactionRollbackException.class)
          .hasMessageContainingAll(LOCK, "timed out");
      old.rollback();
      assertThat(bill(transactions, NEW, "new")).isEqualTo("open");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void poolOfOneConnection_isEnoughForTheFirstCall(boolean autoCommit) throws SQLException {
    try (HikariDataSource pool = pool(1, autoCommit)) {
      bill(pool, NEW, "new");
      assertThatThrownBy(() -> bill(pool, OLD, "old")).isInstanceOf(GrantLostException.class);
    }
    assertThat(state()).isEqualTo("new");
  }

  /** ShedLock 867. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void connection_keepsItsAutoCommitMode(boolean autoCommit) throws SQLException {
    try (Connection connection = connect()) {
      connection.setAutoCommit(autoCommit);
      FencedTransactions transactions = prepared(only(connection));
      assertThat(connection.getAutoCommit()).isEqualTo(autoCommit);
      assertThat(lockRows()).isEmpty();
      bill(transactions, NEW, "new");
      assertThat(connection.getAutoCommit()).isEqualTo(autoCommit);
      assertThatThrownBy(() -> bill(transactions, OLD, "")).isInstanceOf(GrantLostException.class);
      assertThat(connection.getAutoCommit()).isEqualTo(autoCommit);
    }
  }

  /** Each call has its own object, like separate processes. ShedLock 147 and 1094. */
  @ParameterizedTest
  @MethodSource("isolationLevels")
  void tenFirstCalls_succeedOnAPoolOfTen(int isolation) throws Exception {
    CyclicBarrier poolIsEmpty = new CyclicBarrier(10);
    try (HikariDataSource pool = pool(10, true)) {
      DataSource together =
          source(
              () -> {
                Connection connection = pool.getConnection();
                connection.setTransactionIsolation(isolation);
                poolIsEmpty.await(20, TimeUnit.SECONDS);
                return connection;
              });
      concurrently(
          10, i -> () -> FencedTransactions.on(together).call(confirmed("/l/" + i % 5), c -> ""));
    }
    assertThat(lockRows()).hasSize(5);
  }

  /** A call asks the servers if another one's set-up keeps it from reading the floor. */
  private static Grant confirmed(String path) {
    return new ForwardingGrant(new TestGrant(path, 7)) {
      @Override
      public boolean confirmHeld() {
        return true;
      }
    };
  }

  /** InnoDB finds a deadlock between the two waiters, because both hold a lock on the gap. */
  @Test
  void firstInsertThatIsRolledBack_letsBothWaitersThrough() throws Exception {
    FencedTransactions transactions = prepared(source);
    try (Connection first = begin(source)) {
      transactions.check(first, OLD);
      Future<String> one = threads.submit(() -> bill(transactions, NEW, "new"));
      Future<String> two = threads.submit(() -> bill(transactions, NEW, "new"));
      awaitWaiters(2, one);
      first.rollback();

      assertThat(List.of(get(one), get(two))).containsExactlyInAnyOrder("open", "new");
    }
  }

  @ParameterizedTest
  @MethodSource("isolationLevels")
  void concurrentTransactionsOfOneGrant_loseNoUpdate(int isolation) throws Exception {
    FencedTransactions transactions = FencedTransactions.on(with(isolation));
    write(admin, "");

    concurrently(
        10,
        i ->
            () -> {
              transactions.run(OLD, connection -> write(connection, read(connection) + "x"));
              return "";
            });

    assertThat(state()).hasSize(10);
  }

  @Test
  void prepare_takesOneConnection_andOnlyOnce() throws SQLException {
    AtomicInteger taken = new AtomicInteger();
    FencedTransactions transactions =
        FencedTransactions.on(
            source(
                () -> {
                  taken.incrementAndGet();
                  return connect();
                }));

    transactions.prepare();
    transactions.prepare();
    try (Connection connection = begin(source)) {
      transactions.check(connection, OLD);
      connection.rollback();
    }

    assertThat(taken).hasValue(1);
    assertThat(lockRows()).isEmpty();
  }

  /** ShedLock 3683: the library committed the open transaction of its caller. */
  @Test
  void check_neverCommitsTheTransactionOfTheCaller() throws SQLException {
    FencedTransactions transactions = FencedTransactions.on(source);
    try (Connection connection = connect()) {
      assertThatThrownBy(() -> transactions.check(connection, OLD))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining("auto-commit");
      connection.setAutoCommit(false);
      write(connection, "mine");
      assertThatThrownBy(() -> transactions.check(connection, OLD))
          .hasMessageContainingAll("prepare()", "CREATE TABLE");
      connection.rollback();

      prepared(source);
      write(connection, "mine");
      transactions.check(connection, OLD);
      assertThat(read(connection)).isEqualTo("mine");
      connection.rollback();
    }
    assertThat(state()).isEqualTo("open");
  }

  /** ShedLock 27: the library remembered a row that an operator had deleted. */
  @Test
  void deletedRow_isInsertedAgain() throws SQLException {
    FencedTransactions transactions = FencedTransactions.on(source);
    bill(transactions, NEW, "first");
    execute("DELETE FROM quorate_fence");

    bill(transactions, NEW, "second");

    assertThat(column("SELECT token FROM quorate_fence WHERE path LIKE '/%'"))
        .containsExactly("200");
  }

  List<String> unsafeTables() {
    List<String> tables = new ArrayList<>(ownUnsafeTables());
    tables.add("(%s NOT NULL, token BIGINT)".formatted(safePath()));
    tables.add("(%s, token BIGINT, PRIMARY KEY (path, token))".formatted(safePath()));
    tables.add("(%s PRIMARY KEY, token DOUBLE PRECISION)".formatted(safePath()));
    tables.add("(name VARCHAR(255) PRIMARY KEY, token BIGINT)");
    return tables;
  }

  /** Returns the start of a safe table definition, up to the type of the column path. */
  String safePath() {
    return "path VARCHAR(255)";
  }

  @ParameterizedTest
  @MethodSource("unsafeTables")
  void unsafeTable_isRefused(String definition) throws SQLException {
    execute("CREATE TABLE quorate_fence " + definition);
    FencedTransactions transactions = FencedTransactions.on(source);

    assertThatThrownBy(() -> bill(transactions, OLD, "old")).hasMessageContaining("CREATE TABLE");
    assertThatThrownBy(transactions::prepare).hasMessageContaining("CREATE TABLE");
    try (Connection connection = begin(source)) {
      assertThatThrownBy(() -> transactions.check(connection, OLD))
          .isInstanceOf(SQLException.class)
          .isNotInstanceOf(SQLTransactionRollbackException.class)
          .hasMessageContaining("CREATE TABLE");
      connection.rollback();
    }
    assertThat(state()).isEqualTo("open");
    assertThat(column("SELECT token FROM quorate_fence")).isEmpty();
  }

  /** Creates a user who may not create tables, and returns its connections. */
  DataSource clerk() throws SQLException {
    execute("CREATE USER clerk PASSWORD 'secret'");
    return source(() -> DriverManager.getConnection(database.url(), "clerk", "secret"));
  }

  void admitClerk() throws SQLException {
    execute("GRANT SELECT, INSERT, UPDATE ON quorate_fence TO clerk");
  }

  @Test
  void userWhoMayNotCreateTables_getsTheStatementOfTheDocumentation() throws Exception {
    DataSource clerk = clerk();
    FencedTransactions transactions = FencedTransactions.on(clerk);
    List<String> statement = new ArrayList<>();

    assertThatThrownBy(transactions::prepare)
        .isInstanceOf(SQLException.class)
        .hasMessageContaining("CREATE TABLE")
        .satisfies(e -> statement.add(e.getMessage().replaceFirst("(?s).*(?=CREATE TABLE)", "")));

    String page = Files.readString(Path.of("..", "..", "docs", "recipes", "fencing.md"));
    assertThat(page).containsIgnoringWhitespaces(statement.get(0));
    execute(statement.get(0));
    admitClerk();
    transactions.run(OLD, connection -> {});

    try (LogLines warnings = new LogLines(CleanUp.class)) {
      useNewLocks(clerk, 1000, false);
      useNewLocks(clerk, 2000, true);
      if (kind != TestDatabase.SQLITE) { // which has no permissions
        assertThat(lockRows()).hasSize(61);
        assertThat(warnings.lines())
            .hasSize(2)
            .allMatch(it -> it.contains("GRANT DELETE ON quorate_fence"));
      }
    }
  }

  /** The databases that only roll back the statement commit the rest. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void workThatIgnoresAFailedStatement_commitsOrThrows(boolean ownTransaction) throws SQLException {
    FencedTransactions.Task work =
        connection -> {
          write(connection, "paid");
          assertThatThrownBy(() -> execute(connection, "INSERT INTO invoice VALUES (7, 'again')"))
              .isInstanceOf(SQLException.class);
        };

    Throwable failure = catchThrowable(() -> transact(ownTransaction, OLD, work));

    if (kind == TestDatabase.POSTGRESQL) {
      assertThat(failure).hasMessageContainingAll(LOCK, "ignored a failed statement");
    }
    assertThat(state()).isEqualTo(failure == null ? "paid" : "open");
  }

  /** As after a deadlock that the work ignores. The row has the holder's token from before. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void workThatOutlivesItsTransaction_commitsNothing(boolean ownTransaction) throws SQLException {
    bill(source, OLD, "open");
    FencedTransactions.Task work =
        connection -> {
          connection.rollback();
          write(connection, "unfenced");
        };

    assertThatThrownBy(() -> transact(ownTransaction, OLD, work))
        .isInstanceOf(SQLException.class)
        .hasMessageContainingAll(LOCK, "has ended before its work");
    assertThat(state()).isEqualTo("open");
  }

  private void transact(boolean ownTransaction, Grant grant, FencedTransactions.Task work)
      throws SQLException {
    FencedTransactions transactions = prepared(source);
    if (!ownTransaction) {
      transactions.run(grant, work);
      return;
    }
    try (Connection connection = begin(source);
        OpenFence fence = transactions.open(connection, grant)) {
      try {
        work.run(connection);
        fence.commit(connection::commit);
      } finally {
        connection.rollback();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void secondEnvironment_isRefused_untilTheFirstOneHasLeft(boolean ownTransaction)
      throws SQLException {
    Grant staging = new TestGrant("/staging", LOCK, 300);
    transact(ownTransaction, new TestGrant("/prod", LOCK, 100), c -> write(c, "prod"));

    assertThatThrownBy(() -> transact(ownTransaction, staging, c -> write(c, "staging")))
        .hasMessageContainingAll("another environment than /staging", "its own schema");

    assertThat(bill(source, new TestGrant("/prod", LOCK, 200), "open")).isEqualTo("prod");
    execute("DELETE FROM quorate_fence WHERE path = '#namespace'");
    bill(source, staging, "staging");
  }

  private static final int KEPT = 5;

  /** Has a round of the clean-up after each new row. */
  private static FencedTransactions eager(DataSource source) {
    return new FencedTransactions(source, new CleanUp(KEPT, 1));
  }

  /** Uses thirty locks with new names, and with tokens above this one. */
  private void useNewLocks(DataSource source, long above, boolean withCheck) throws SQLException {
    try (Connection connection = source.getConnection()) {
      FencedTransactions transactions = eager(only(connection));
      transactions.prepare();
      for (long token = above + 1; token <= above + 30; token++) {
        Grant grant = new TestGrant("/orders/" + token, token);
        if (withCheck) {
          connection.setAutoCommit(false);
          transactions.check(connection, grant);
          connection.commit();
        } else {
          transactions.run(grant, c -> {});
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void locksWithNewNames_leaveFewRows_andAFormerHolderStaysRefused(boolean withCheck)
      throws SQLException {
    bill(source, NEW, "new");

    useNewLocks(source, 1000, withCheck);

    assertThat(lockRows()).hasSizeBetween(KEPT, KEPT + 2).doesNotContain(LOCK);
    for (int attempt = 0; attempt < 2; attempt++) {
      try (Connection careless = begin(source)) {
        assertThatThrownBy(() -> prepared(source).check(careless, OLD))
            .isInstanceOf(GrantLostException.class);
        careless.commit();
      }
    }
    assertThatThrownBy(() -> bill(source, OLD, "old")).isInstanceOf(GrantLostException.class);
    assertThat(bill(source, new TestGrant(LOCK, 2000), "next")).isEqualTo("new");
  }

  @ParameterizedTest
  @MethodSource("isolationLevels")
  void holderWithASnapshotFromBeforeTheCleanUp_isRefused(int isolation) throws SQLException {
    // There, a reader blocks all writers.
    boolean locks =
        kind == TestDatabase.SQLITE
            || (isolation == TRANSACTION_SERIALIZABLE && this instanceof InnoDbFencingContract);
    bill(source, OTHER, "open");
    FencedTransactions transactions = prepared(source);
    try (Connection paused = begin(with(isolation))) {
      if (!locks) {
        column(paused, "SELECT path FROM quorate_fence");
      }
      bill(source, NEW, "new");
      useNewLocks(source, 1000, false);
      assertThat(lockRows()).doesNotContain(LOCK);

      assertThatThrownBy(() -> transactions.check(paused, OLD))
          .isInstanceOfAny(GrantLostException.class, SQLTransactionRollbackException.class);
    }
  }

  @Test
  void openTransactions_neitherStopTheCleanUp_norLoseTheirRows() throws SQLException {
    bill(source, OLD, "open");
    FencedTransactions transactions = prepared(source);
    for (long above = 1000; above < 3000; above += 1000) {
      try (Connection slow = begin(source);
          Connection fresh = begin(source)) {
        if (kind != TestDatabase.SQLITE) { // which has one writer
          transactions.check(slow, OLD);
          transactions.check(fresh, new TestGrant("/fresh/" + above, above));
        }
        useNewLocks(source, above, false);
      }
    }
    useNewLocks(source, 5000, false);

    assertThat(lockRows()).hasSizeBetween(KEPT, KEPT + 2);
  }

  /** The statements of a library of format 1, which takes a missing row for a new lock. */
  private void writeAsFormat1(String path, long token) throws SQLException {
    execute("INSERT INTO quorate_fence (path, token) VALUES ('%s', %d)".formatted(path, token));
  }

  @Test
  void tableOfFormat1_keepsAllRows_untilItRefusesItsLibraries() throws Exception {
    long real = 1L << 58;
    execute(
        "CREATE TABLE quorate_fence (%s NOT NULL PRIMARY KEY, token BIGINT NOT NULL)"
            .formatted(safePath()));
    writeAsFormat1(LOCK, real);
    writeAsFormat1("/jobs/a/job-state", 1_800_000_000_000L);
    FencedTransactions running = prepared(source);

    useNewLocks(source, real, false);
    useNewLocks(source, real + 100, true);

    assertThat(lockRows()).hasSize(62);
    assertThatThrownBy(() -> bill(running, OLD, "old")).isInstanceOf(GrantLostException.class);
    writeAsFormat1("/locks/still-works", real);

    String page = Files.readString(Path.of("..", "..", "docs", "recipes", "fencing.md"));
    for (String statement : Dialect.of(admin).upgradeTable()) {
      useNewLocks(source, real + 200, false);
      assertThat(lockRows()).hasSize(93);
      assertThat(page).containsIgnoringWhitespaces(statement);
      execute(statement);
    }
    for (long above = real + 300; above < real + 600; above += 100) {
      useNewLocks(source, above, false);
    }

    assertThat(lockRows()).hasSizeLessThan(KEPT + 4).contains("/jobs/a/job-state");
    assertThatThrownBy(() -> writeAsFormat1(LOCK, 100)).isInstanceOf(SQLException.class);
    assertThatThrownBy(() -> bill(running, OLD, "old")).isInstanceOf(GrantLostException.class);
    bill(running, new TestGrant(LOCK, real + 1000), "new");
  }

  @Test
  void newTable_refusesLibrariesOfFormat1() throws SQLException {
    prepared(source);

    assertThatThrownBy(() -> writeAsFormat1(LOCK, 100)).isInstanceOf(SQLException.class);
  }

  /** The JPA entity for the table of these tests. */
  @Entity
  @Table(name = "invoice")
  static class Invoice {
    @Id int id;
    String state;
  }

  @Test
  void jpaTransaction_isFenced_onAPoolOfOneConnection() throws SQLException {
    try (HikariDataSource pool = pool(1, true)) {
      Configuration configuration = new Configuration().addAnnotatedClass(Invoice.class);
      configuration.getProperties().put(AvailableSettings.JAKARTA_NON_JTA_DATASOURCE, pool);
      FencedTransactions transactions = prepared(pool);
      try (EntityManagerFactory factory = configuration.buildSessionFactory()) {
        billWithJpa(factory, transactions, OLD, "old");
        billWithJpa(factory, transactions, NEW, "new");
        assertThatThrownBy(() -> billWithJpa(factory, transactions, OLD, "late"))
            .isInstanceOf(GrantLostException.class);
      }
    }
    assertThat(state()).isEqualTo("new");
  }

  private static void billWithJpa(
      EntityManagerFactory factory, FencedTransactions transactions, Grant grant, String state)
      throws SQLException {
    try (EntityManager entities = factory.createEntityManager()) {
      entities.getTransaction().begin();
      try {
        try (OpenFence fence =
            entities.unwrap(Session.class).doReturningWork(it -> transactions.open(it, grant))) {
          entities.find(Invoice.class, 7).state = state;
          fence.commit(entities.getTransaction()::commit);
        }
      } catch (RuntimeException e) {
        entities.getTransaction().rollback();
        throw e;
      }
    }
  }

  /** For servers with an idle limit. {@code showLimit} reads the setting of the session. */
  final void idleLimitEndsAPausedTransaction(String showLimit) throws Exception {
    try (Connection connection = connect()) {
      FencedTransactions transactions = prepared(only(connection));
      List<String> before = column(connection, showLimit);
      bill(transactions, OLD, "open");
      assertThatThrownBy(() -> transactions.run(OLD, FencingContract::failHalfway))
          .hasMessage("no");
      prepared(only(connection)).idleTimeout(Duration.ofDays(1000)).run(OLD, c -> {});
      connection.setAutoCommit(false);
      try (OpenFence fence = transactions.open(connection, OLD)) {
        assertThat(column(connection, showLimit)).isNotEqualTo(before);
        fence.commit(connection::commit);
      }
      assertThat(column(connection, showLimit)).isEqualTo(before);
    }
    CompletableFuture<String> readByNext = new CompletableFuture<>();
    FencedTransactions.Task pause =
        connection -> {
          write(connection, "old");
          try {
            readByNext.complete(get(threads.submit(() -> bill(source, NEW, "new"))));
          } catch (Exception e) {
            throw new AssertionError(e);
          }
        };

    assertThatThrownBy(
            () -> FencedTransactions.on(source).idleTimeout(Duration.ofMillis(900)).run(OLD, pause))
        .isInstanceOf(SQLException.class);

    assertThat(readByNext).isCompletedWithValue("open");
    assertThat(state()).isEqualTo("new");
  }

  private static boolean succeeds(Future<String> old) throws Exception {
    try {
      get(old);
      return true;
    } catch (ExecutionException e) {
      assertThat(e.getCause()).isInstanceOf(GrantLostException.class);
      return false;
    }
  }

  /** Returns when that many transactions wait, or when the task has ended. */
  final void awaitWaiters(int count, Future<?> task) throws Exception {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
    do {
      try {
        task.get(2, TimeUnit.MILLISECONDS);
        return;
      } catch (TimeoutException e) {
        assertThat(deadline - System.nanoTime()).as("time left to find a waiter").isPositive();
      }
    } while (waiters() < count);
  }

  private void concurrently(int count, IntFunction<Callable<String>> tasks) throws Exception {
    List<Callable<String>> all = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      all.add(tasks.apply(i));
    }
    for (Future<String> each : threads.invokeAll(all, 60, TimeUnit.SECONDS)) {
      get(each);
    }
  }

  static <T> T get(Future<T> future) throws Exception {
    return future.get(20, TimeUnit.SECONDS);
  }

  private HikariDataSource pool(int size, boolean autoCommit) {
    HikariConfig config = new HikariConfig();
    config.setJdbcUrl(database.url());
    config.setUsername(database.user());
    config.setPassword(database.password());
    config.setMaximumPoolSize(size);
    config.setAutoCommit(autoCommit);
    config.setConnectionTimeout(10_000);
    return new HikariDataSource(config);
  }

  final DataSource with(int isolation) {
    return source(
        () -> {
          Connection connection = connect();
          connection.setTransactionIsolation(isolation);
          return connection;
        });
  }

  /** Returns connections on which one method fails as soon as {@code broken} is set. */
  private DataSource failing(String failing, AtomicBoolean broken) {
    Interceptor failure =
        (real, method, arguments) -> {
          if (broken.get() && method.equals(failing)) {
            if (method.equals("close")) {
              real.close();
            }
            throw new SQLException(method);
          }
          return true;
        };
    return source(() -> intercept(connect(), failure));
  }

  /** Returns a pool that always hands out this connection and resets nothing. */
  static DataSource only(Connection connection) {
    return source(
        () -> intercept(connection, (real, method, arguments) -> !method.equals("close")));
  }

  static DataSource source(Callable<Connection> connections) {
    return (DataSource)
        Proxy.newProxyInstance(
            DataSource.class.getClassLoader(),
            new Class<?>[] {DataSource.class},
            (proxy, method, arguments) -> connections.call());
  }

  /** Runs before each call of a connection. */
  interface Interceptor {
    boolean proceed(Connection real, String method, Object[] arguments) throws SQLException;
  }

  static Connection intercept(Connection real, Interceptor interceptor) {
    return (Connection)
        Proxy.newProxyInstance(
            Connection.class.getClassLoader(),
            new Class<?>[] {Connection.class},
            (proxy, method, arguments) -> {
              try {
                return interceptor.proceed(real, method.getName(), arguments)
                    ? method.invoke(real, arguments)
                    : null;
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  static Connection begin(DataSource source) throws SQLException {
    Connection connection = source.getConnection();
    connection.setAutoCommit(false);
    return connection;
  }

  static FencedTransactions prepared(DataSource source) throws SQLException {
    FencedTransactions transactions = FencedTransactions.on(source);
    transactions.prepare();
    return transactions;
  }

  /** Changes the invoice, and returns its previous state. */
  static String bill(DataSource source, Grant grant, String state) throws SQLException {
    return bill(FencedTransactions.on(source), grant, state);
  }

  static String bill(FencedTransactions transactions, Grant grant, String state)
      throws SQLException {
    return transactions.call(
        grant,
        connection -> {
          String before = read(connection);
          write(connection, state);
          return before;
        });
  }

  private static void failHalfway(Connection connection) throws SQLException {
    write(connection, "half");
    throw new SQLException("no");
  }

  final String state() throws SQLException {
    return read(admin);
  }

  static String read(Connection connection) throws SQLException {
    return column(connection, "SELECT state FROM invoice").get(0);
  }

  private static void write(Connection connection, String state) throws SQLException {
    execute(connection, "UPDATE invoice SET state = '" + state + "'");
  }

  final List<String> lockRows() throws SQLException {
    return column(
        "SELECT path FROM quorate_fence WHERE path NOT IN ('#namespace', '#floor-a', '#floor-b')");
  }

  final List<String> column(String query) throws SQLException {
    return column(admin, query);
  }

  /** Returns the last column of each row. */
  static List<String> column(Connection connection, String query) throws SQLException {
    List<String> values = new ArrayList<>();
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(query)) {
      while (rows.next()) {
        values.add(rows.getString(rows.getMetaData().getColumnCount()));
      }
    }
    return values;
  }

  final void execute(String sql) throws SQLException {
    execute(admin, sql);
  }

  static void execute(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }
}
