package io.quorate.recipes.jdbc;

import org.junit.jupiter.api.Tag;

/** {@link InnoDbFencingContract} with MariaDB and its driver. */
@Tag("programs")
class MariaDbFencingTest extends InnoDbFencingContract {
  MariaDbFencingTest() {
    super(TestDatabase.MARIADB);
  }
}
