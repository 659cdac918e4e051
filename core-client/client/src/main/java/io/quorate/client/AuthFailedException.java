package io.quorate.client;

/** The server did not accept a credential or a login, or it requires an identity. */
public final class AuthFailedException extends QuorateException {
  private final String scheme;

  /**
   * Creates the exception.
   *
   * @param message the detail message
   * @param scheme the scheme of the credential; empty if the session was refused
   */
  public AuthFailedException(String message, String scheme) {
    super(message);
    this.scheme = scheme;
  }

  /**
   * {@return the scheme of the credential, for example {@code digest}; empty if the session was
   * refused}
   */
  public String scheme() {
    return scheme;
  }
}
