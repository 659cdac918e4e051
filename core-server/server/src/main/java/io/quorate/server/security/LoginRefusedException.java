package io.quorate.server.security;

import io.quorate.data.Identity;
import org.jspecify.annotations.Nullable;

/** A login has failed. The message goes to the client and to the logs, and contains no secret. */
public final class LoginRefusedException extends Exception {
  private final transient @Nullable Identity claimed;

  public LoginRefusedException(String reason) {
    this(reason, null);
  }

  /**
   * @param claimed null if the user does not exist. Unknown names are not logged, because people
   *     sometimes type a password as the name
   */
  public LoginRefusedException(String reason, @Nullable Identity claimed) {
    super(reason);
    this.claimed = claimed;
  }

  /** Returns the existing user that the client claimed to be, or null. */
  public @Nullable Identity claimed() {
    return claimed;
  }
}
