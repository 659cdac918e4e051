package io.quorate.recipes.jdbc;

import static io.quorate.recipes.jdbc.FencingContract.execute;

import io.quorate.recipes.Grant;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;

/** Provides a table for the effects of items. */
abstract class ItemFixture extends QueueSqlFixture {
  static final String DONE = "quorate_done";

  FencedTransactions transactions;

  ItemFixture(FencingContract db) {
    super(db);
  }

  @BeforeEach
  void clearEffects() throws SQLException {
    db.execute("CREATE TABLE IF NOT EXISTS effect (name VARCHAR(20))");
    db.execute("DELETE FROM effect");
    transactions = FencedTransactions.on(db.source);
  }

  static void write(Connection connection, String name) throws SQLException {
    execute(connection, "INSERT INTO effect VALUES ('" + name + "')");
  }

  void run(Grant item, String name) throws SQLException {
    transactions.run(item, connection -> write(connection, name));
  }

  List<String> effects() throws SQLException {
    return db.column("SELECT name FROM effect");
  }
}
