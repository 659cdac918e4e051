package io.quorate.server.statemachine;

import io.quorate.data.Acl;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A znode before an operation changed it. A new znode has its first access control list and no
 * data.
 *
 * @param data null if the operation does not replace it, if it is too long, or if the transaction
 *     has changed an access control list before
 */
public record OldZnode(List<Acl> acl, byte @Nullable [] data) {
  /** Longer data is not kept. */
  public static final int DATA_BYTES_MAX = 32 << 10;

  /** The old data of one transaction is kept up to this total. */
  static final int TRANSACTION_BYTES_MAX = 1 << 20;
}
