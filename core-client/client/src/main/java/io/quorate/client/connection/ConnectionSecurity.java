package io.quorate.client.connection;

import io.quorate.data.internal.Credential;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * How a client protects its connections. Both suppliers are called for each connection, and may
 * read files.
 *
 * @param tls null for plain text
 * @param login the password or token; null for none
 */
public record ConnectionSecurity(
    @Nullable Supplier<SSLContext> tls, @Nullable Supplier<Credential> login) {
  /** Plain text without a login. */
  public static final ConnectionSecurity NONE = new ConnectionSecurity(null, null);
}
