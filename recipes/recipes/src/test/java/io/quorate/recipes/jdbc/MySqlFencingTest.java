package io.quorate.recipes.jdbc;

import org.junit.jupiter.api.Tag;

/**
 * {@link InnoDbFencingContract} with the MySQL that {@code quorate.mysqld} names, and its driver.
 */
@Tag("programs")
class MySqlFencingTest extends InnoDbFencingContract {
  MySqlFencingTest() {
    super(TestDatabase.MYSQL);
  }
}
