package io.quorate.data.internal;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A secret that proves an identity to a server. {@link #toString} does not show it. */
public final class Credential {
  /** The scheme of a login with {@code user:password} in UTF-8. */
  public static final String PASSWORD = "password";

  /** The scheme of a login with a token. */
  public static final String TOKEN = "token";

  /** The longest name of a scheme, in characters. */
  public static final int SCHEME_CHARS_MAX = 32;

  /** The longest secret, in bytes. */
  public static final int BYTES_MAX = 7 << 10;

  private final String scheme;
  private final byte[] bytes;

  /**
   * Creates a credential.
   *
   * @param scheme for example {@code digest}
   * @param bytes for {@code digest}, {@code user:password} in UTF-8. Copied
   * @throws IllegalArgumentException if the scheme or the secret is empty or too long
   */
  public Credential(String scheme, byte[] bytes) {
    if (scheme.isEmpty() || scheme.length() > SCHEME_CHARS_MAX) {
      throw new IllegalArgumentException(
          "expected a scheme of 1 to %d characters, found %d"
              .formatted(SCHEME_CHARS_MAX, scheme.length()));
    }
    if (bytes.length == 0 || bytes.length > BYTES_MAX) {
      throw new IllegalArgumentException(
          "expected a credential of 1 to %d bytes, found %d".formatted(BYTES_MAX, bytes.length));
    }
    this.scheme = scheme;
    this.bytes = bytes.clone();
  }

  /** {@return the scheme, for example {@code digest}} */
  public String scheme() {
    return scheme;
  }

  /** {@return whether the client presents this credential before its session begins} */
  public boolean isLogin() {
    return scheme.equals(PASSWORD) || scheme.equals(TOKEN);
  }

  /** {@return a copy of the secret} */
  public byte[] bytes() {
    return bytes.clone();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Credential that
        && scheme.equals(that.scheme)
        && Arrays.equals(bytes, that.bytes);
  }

  @Override
  public int hashCode() {
    return 31 * scheme.hashCode() + Arrays.hashCode(bytes);
  }

  /** Shows only the scheme. */
  @Override
  public String toString() {
    return "credential of scheme " + scheme;
  }
}
