package io.quorate.recipes.jdbc.internal;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * Begins and ends transactions for the {@link Fence}, one at a time. Their owner may prepare each
 * one, for example with the schema of a tenant.
 */
public interface TransactionOwner {
  Connection begin() throws SQLException;

  void commit() throws SQLException;

  void rollBack() throws SQLException;
}
