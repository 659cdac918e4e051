package io.quorate.recipes;

import io.quorate.client.QuorateException;
import io.quorate.data.internal.Zxid;
import org.jspecify.annotations.Nullable;

/**
 * Reports a stored value that is missing, cannot be decoded or fails validation. The last valid
 * value stays in use.
 */
public final class InvalidValueException extends QuorateException {
  private final String path;
  private final long zxid;

  /**
   * Creates the exception.
   *
   * @param path the path of the znode
   * @param zxid the zxid at which the value was written; 0 if there is none
   * @param reason why the value is invalid
   * @param cause the failure of the codec or the check; null if there is none
   */
  public InvalidValueException(String path, long zxid, String reason, @Nullable Throwable cause) {
    super(
        path
            + (zxid == 0
                ? " has no value: "
                : " has an invalid value at " + Zxid.format(zxid) + ": ")
            + reason,
        cause);
    this.path = path;
    this.zxid = zxid;
  }

  /** {@return the path of the znode} */
  public String path() {
    return path;
  }

  /** {@return the zxid at which the value was written; 0 if there is none} */
  public long zxid() {
    return zxid;
  }
}
