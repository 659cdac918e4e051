package io.quorate.recipes.jdbc.internal;

import java.sql.SQLException;

/** The table exists, but it is unsafe, or the user lacks a permission. */
public final class UnusableTableException extends SQLException {
  UnusableTableException(Dialect dialect, SQLException cause) {
    super(
        "The table quorate_fence cannot be used: %s%nThe user needs SELECT, INSERT, UPDATE and DELETE on a table with this definition: %s"
            .formatted(cause.getMessage(), dialect.createTable()),
        cause.getSQLState(),
        cause.getErrorCode(),
        cause);
  }
}
