package io.quorate.server.statemachine;

import io.quorate.data.Acl;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a znode before an operation, for the journal. For a create, it has the new access
 * control list and empty data.
 *
 * @param data null if the operation leaves the data unchanged, or if a limit below is exceeded
 */
public record OldZnode(List<Acl> acl, byte @Nullable [] data) {
  /** Longer data is not kept. */
  public static final int DATA_BYTES_MAX = 32 << 10;

  /** The old data of one transaction is kept up to this total. */
  static final int TRANSACTION_BYTES_MAX = 1 << 20;
}
