package io.quorate.spring;

import io.quorate.recipes.jdbc.TestDatabase;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** {@link InvoiceContract} on the databases that services use. */
@Tag("programs")
class InvoiceTest {
  @Nested
  class Postgres extends InvoiceContract {
    @Override
    TestDatabase kind() {
      return TestDatabase.POSTGRESQL;
    }
  }

  @Nested
  class MariaDb extends InvoiceContract {
    @Override
    TestDatabase kind() {
      return TestDatabase.mySqlOrMariaDb();
    }
  }
}
