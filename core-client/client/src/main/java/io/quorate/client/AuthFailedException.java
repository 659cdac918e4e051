package io.quorate.client;

/** The server did not accept a credential or a login, or it requires an identity. */
public final class AuthFailedException extends QuorateException {
  private static final long serialVersionUID = 1L;

  private final String scheme;

  public AuthFailedException(String message, String scheme) {
    super(message);
    this.scheme = scheme;
  }

  /**
   * Returns the scheme of the credential, for example {@code digest}; empty if the session was
   * refused.
   */
  public String scheme() {
    return scheme;
  }
}
