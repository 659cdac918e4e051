package io.quorate.recipes.jdbc.internal;

import io.quorate.recipes.Grant;
import io.quorate.recipes.job.AlreadyCommittedException;
import java.sql.SQLException;

/** The check with which a transaction begins. It locks a row, and records a token there. */
sealed interface RowCheck permits TokenCheck, ItemCheck {
  Grant grant();

  /** Returns the id of the transaction on PostgreSQL and H2. */
  long transaction();

  /** Returns whether the row has the token of the grant. */
  boolean isRecorded() throws SQLException;

  /** Returns whether a commit makes all later attempts skip the work. */
  boolean isOnce();

  /** Returns the exception that ends an attempt whose work an earlier one has committed. */
  AlreadyCommittedException alreadyCommitted();
}
