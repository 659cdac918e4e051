package io.quorate.client;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import io.quorate.client.connection.ClientPlatform;
import io.quorate.client.connection.ConnectString;
import io.quorate.client.connection.ConnectionSecurity;
import io.quorate.client.internal.BuilderSpi;
import io.quorate.client.session.SessionConfig;
import io.quorate.data.internal.Credential;
import io.quorate.data.internal.ServerStatus;
import io.quorate.data.internal.ZnodePath;
import io.quorate.protocol.Framing;
import io.quorate.text.SavedText;
import io.quorate.tls.Certificates;
import io.quorate.tls.Reloadable;
import io.quorate.tls.TlsFiles;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Configures and creates clients.
 *
 * <p>Only the servers are required. One builder can create several clients. Not thread-safe.
 */
public final class QuorateClientBuilder {
  private static final Duration DURATION_MAX = Duration.ofDays(3650);
  private static final int HOST_NAME_CHARS_MAX = 200;
  private final String servers;
  private Function<ConnectionSecurity, ClientPlatform> platform = ClientPlatform::ofJvm;
  private String namespace = ZnodePath.ROOT;
  private Duration sessionTimeout = Duration.ofSeconds(10);
  private Duration requestTimeout = Duration.ofSeconds(15);
  private @Nullable String clientName;
  private final List<Credential> credentials = new ArrayList<>();
  private @Nullable Supplier<SSLContext> tls;
  private @Nullable Supplier<Credential> login;
  private @Nullable MeterRegistry meters;
  private ObservationRegistry observations = ObservationRegistry.NOOP;
  private @Nullable Executor executor;

  QuorateClientBuilder(String servers) {
    this.servers = servers;
  }

  /**
   * Sets a prefix for all paths of this client. The client creates this path if it does not exist.
   * Paths in results and events do not contain the prefix. If the connect string ends with a path,
   * this one is below it.
   *
   * @param path an absolute path; {@link #build} checks it
   * @return this builder
   */
  public QuorateClientBuilder namespace(String path) {
    this.namespace = path;
    return this;
  }

  /**
   * Sets how long the ensemble keeps the session without contact to the client. Default: 10 s.
   *
   * <p>The servers limit the range. See {@link QuorateClient#sessionTimeout} for the result.
   *
   * <p>A client that waits for an answer leaves a silent server after a tenth of this time, but not
   * before a second has passed. The session continues on another server.
   *
   * @param timeout at least 1 ms, in whole milliseconds
   * @return this builder
   * @throws IllegalArgumentException if the timeout is shorter
   */
  public QuorateClientBuilder sessionTimeout(Duration timeout) {
    if (timeout.toMillis() < 1) {
      throw new IllegalArgumentException("session timeout must be 1 ms or more, found " + timeout);
    }
    this.sessionTimeout = timeout;
    return this;
  }

  /**
   * Sets the time limit of each operation, including reconnects and retries. Default: 15 s.
   *
   * @param timeout positive, and at most 3650 days
   * @return this builder
   * @throws IllegalArgumentException if the timeout is outside this range
   */
  public QuorateClientBuilder requestTimeout(Duration timeout) {
    this.requestTimeout = positive(timeout, "request timeout");
    return this;
  }

  /**
   * Sets the name that others see while this client holds a lock. Default: host name and process
   * id.
   *
   * @param name any text; {@link #build} checks its length
   * @return this builder
   */
  public QuorateClientBuilder clientName(String name) {
    this.clientName = name;
    return this;
  }

  /**
   * Encrypts all connections with TLS. A server's certificate must contain the host name or address
   * by which this client knows it. The client reads the files again for each connection.
   *
   * @param path a file with the trusted authorities, or a directory. In a directory, {@code ca.crt}
   *     has the trusted authorities; without it, those of the JVM count. The PEM files {@code
   *     tls.crt} and {@code tls.key} are optional and give the client an {@code x509} identity
   * @return this builder
   * @throws IllegalArgumentException if a file is unreadable or invalid
   */
  public QuorateClientBuilder tls(Path path) {
    Reloadable<Certificates> certificates = TlsFiles.at(path).load();
    this.tls = () -> certificates.refresh().context();
    return this;
  }

  /**
   * Encrypts all connections with a context of your own, for example from a key store.
   *
   * @param context provides the trusted authorities and, optionally, the client's certificate
   * @return this builder
   */
  public QuorateClientBuilder tls(SSLContext context) {
    this.tls = () -> context;
    return this;
  }

  /**
   * Logs in with a password, which gives the client the identity {@code user:NAME}. Replaces an
   * earlier password or token. Without {@link #tls}, the password travels in plain text.
   *
   * <p>If the servers refuse the login, operations fail with {@link AuthFailedException} after the
   * request timeout.
   *
   * @param user the user name
   * @param password the password, which is never logged
   * @return this builder
   */
  public QuorateClientBuilder password(String user, String password) {
    return credential(Credential.PASSWORD, user + ":" + password);
  }

  /**
   * Logs in with the token in a file, like {@link #password}. The client reads the file again for
   * each connection, so Kubernetes can renew it.
   *
   * @param file contains the token as text; surrounding white space is ignored
   * @return this builder
   * @throws IllegalArgumentException if the file is unreadable or empty
   */
  public QuorateClientBuilder tokenFile(Path file) {
    Supplier<Credential> token =
        () -> {
          byte[] text =
              SavedText.decode(Reloadable.read(file)).strip().getBytes(StandardCharsets.UTF_8);
          if (text.length == 0) {
            throw new IllegalArgumentException(file + ": expected a token, found an empty file");
          }
          return new Credential(Credential.TOKEN, text);
        };
    this.login = new Reloadable<>(List.of(file), token)::refresh;
    return this;
  }

  /**
   * Adds a credential as text, for example {@code user:password} for {@code digest}.
   *
   * @param scheme for example {@code digest}
   * @param credential for {@code digest}, {@code user:password}
   * @return this builder
   * @throws IllegalArgumentException if the scheme or the credential is empty or too long
   */
  public QuorateClientBuilder credential(String scheme, String credential) {
    return credential(scheme, credential.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Adds a credential that the client presents on every connection.
   *
   * <p>If a server does not accept it, the client logs a warning and continues without this
   * identity. Operations that need the identity fail with {@link NoAuthException}.
   *
   * <p>The schemes {@code password} and {@code token} are logins and behave like {@link #password}.
   *
   * @param scheme for example {@code digest}
   * @param credential for {@code digest}, {@code user:password} in UTF-8. Copied, and never logged
   * @return this builder
   * @throws IllegalArgumentException if the scheme or the credential is empty or too long
   */
  public QuorateClientBuilder credential(String scheme, byte[] credential) {
    Credential copied = new Credential(scheme, credential);
    if (copied.isLogin()) {
      this.login = () -> copied;
    } else {
      credentials.add(copied);
    }
    return this;
  }

  /**
   * Sets the registry for the meters of this client. Default: none.
   *
   * @param registry receives the meters of the client and of its recipes
   * @return this builder
   */
  public QuorateClientBuilder meters(MeterRegistry registry) {
    this.meters = registry;
    return this;
  }

  /**
   * Sets the registry that shows locks and permits in traces. Default: none.
   *
   * @param registry receives {@code quorate.lock.wait} and {@code quorate.lock.hold}
   * @return this builder
   */
  public QuorateClientBuilder observations(ObservationRegistry registry) {
    this.observations = Objects.requireNonNull(registry, "registry");
    return this;
  }

  /**
   * Sets the executor for your listeners and the futures of this client. By default the client uses
   * its own threads.
   *
   * <p>The executor must not run tasks on the calling thread. A future completes only when one of
   * its threads is free, so it needs more threads than your callbacks can block. Blocking calls and
   * recipes do not need this executor. The client uses its own threads if the executor rejects a
   * task, or leaves one waiting for a second after the client has closed.
   *
   * @param callbackExecutor the executor; the client never shuts it down
   * @return this builder
   */
  public QuorateClientBuilder executor(Executor callbackExecutor) {
    this.executor = callbackExecutor;
    return this;
  }

  /**
   * Creates a client, which starts to connect in the background.
   *
   * @return the new client; close it when you are done
   * @throws IllegalArgumentException if the servers, the namespace or the client name are invalid
   */
  public QuorateClient build() {
    ConnectString connect = ConnectString.parse(servers);
    List<String> addresses = connect.addresses();
    String name = clientName == null ? defaultClientName() : clientName;
    if (name.length() > Framing.CLIENT_NAME_CHARS_MAX) {
      throw new IllegalArgumentException(
          "expected a client name of at most %d characters, found '%s'"
              .formatted(Framing.CLIENT_NAME_CHARS_MAX, name));
    }
    ClientCore core =
        new ClientCore(
            new ClientCore.Settings(
                new SessionConfig(addresses, sessionTimeout.toMillis(), name, credentials),
                connect.resolve(Paths.valid(namespace)),
                requestTimeout,
                meters,
                observations,
                executor),
            platform.apply(new ConnectionSecurity(tls, login)));
    core.start();
    return new DefaultQuorateClient(core, requestTimeout);
  }

  /** {@return the functions for libraries and tools, which can change in any release} */
  public BuilderSpi spi() {
    return new BuilderSpi() {
      @Override
      public QuorateClientBuilder platform(Function<ConnectionSecurity, ClientPlatform> factory) {
        platform = factory;
        return QuorateClientBuilder.this;
      }

      @Override
      public CompletableFuture<ServerStatus> statusAsync(
          InetSocketAddress via, OptionalInt serverId) {
        return StatusRequest.send(
            via, serverId, new ConnectionSecurity(tls, login), requestTimeout);
      }
    };
  }

  /** {@return the name that a client has without {@link #clientName}: host name and process id} */
  public static String defaultClientName() {
    String host;
    try {
      host = InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException e) {
      host = "unknown host";
    }
    return host.substring(0, Math.min(host.length(), HOST_NAME_CHARS_MAX))
        + " pid "
        + ProcessHandle.current().pid();
  }

  /** Returns the duration if it is positive and cannot cause an overflow. */
  static Duration positive(Duration duration, String what) {
    if (duration.isZero() || duration.isNegative() || duration.compareTo(DURATION_MAX) > 0) {
      throw new IllegalArgumentException(
          what + " must be positive and at most 3650 days, found " + duration);
    }
    return duration;
  }
}
