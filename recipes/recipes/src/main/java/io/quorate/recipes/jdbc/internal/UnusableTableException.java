package io.quorate.recipes.jdbc.internal;

import java.sql.SQLException;

/** The table exists, but it is unsafe, or the user lacks a permission. */
public final class UnusableTableException extends SQLException {
  UnusableTableException(String name, String definition, SQLException cause) {
    super(
        "The table %s cannot be used: %s%nThe user needs SELECT, INSERT, UPDATE and DELETE on a table with this definition: %s"
            .formatted(name, cause.getMessage(), definition),
        cause.getSQLState(),
        cause.getErrorCode(),
        cause);
  }
}
