package io.quorate.server.cli.command;

import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateClientBuilder;
import io.quorate.client.connection.ConnectString;
import io.quorate.data.internal.Credential;
import io.quorate.server.cli.io.CliContext;
import io.quorate.server.cli.io.LimitedInput;
import io.quorate.text.SavedText;
import io.quorate.tls.Certificates;
import io.quorate.tls.TlsFiles;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.HttpsURLConnection;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/**
 * The options of all commands that talk to servers, and the client that they describe. They can
 * stand before or after the name of a command.
 */
public final class ClientOptions implements AutoCloseable {
  /** The options that choose the servers and the credentials. */
  public static final List<String> CONNECTION =
      List.of("--connect", "--auth", "--auth-file", "--token-file", "--tls");

  private final CliContext context;
  private final List<QuorateClient> opened = new ArrayList<>();
  private @Nullable QuorateClient client;
  private @Nullable QuorateClient rootClient;

  @Option(
      names = "--connect",
      scope = ScopeType.INHERIT,
      paramLabel = "HOST:PORT,...[/PATH]",
      description =
          "Servers to connect to. With /PATH, the paths of all commands are below that znode."
              + " Default: the environment variable QUORATE_CONNECT, or 127.0.0.1:2181.")
  private String servers;

  @Option(
      names = "--timeout",
      scope = ScopeType.INHERIT,
      paramLabel = "DURATION",
      description = "Maximum time to wait for each request, for example 500ms; default 10s.")
  private Duration timeout = Duration.ofSeconds(10);

  @Option(
      names = "--auth",
      scope = ScopeType.INHERIT,
      paramLabel = "SCHEME:CREDENTIAL",
      description =
          "Credentials, for example password:user:secret or digest:user:secret; may be given"
              + " several times. Other users"
              + " of this machine can see them in the list of processes. --auth-file and the"
              + " environment variable QUORATE_AUTH (one credential) avoid that.")
  private List<String> auth = new ArrayList<>();

  @Option(
      names = "--auth-file",
      scope = ScopeType.INHERIT,
      paramLabel = "FILE",
      description = "File with credentials, one SCHEME:CREDENTIAL on each line.")
  private @Nullable Path authFile;

  @Option(
      names = "--token-file",
      scope = ScopeType.INHERIT,
      paramLabel = "FILE",
      description =
          "File with a token to log in with. Default: the environment variable QUORATE_TOKEN_FILE,"
              + " unless an option gives a credential or a client certificate.")
  private @Nullable Path tokenFile;

  /** Whether {@link #tls} comes from the option instead of the environment. */
  private boolean hasTlsOption;

  private String tls;

  @Option(
      names = "--tls",
      scope = ScopeType.INHERIT,
      paramLabel = "PATH",
      description =
          "Use TLS. PATH is a file with the trusted authorities, or a directory with ca.crt and"
              + " optionally tls.crt and tls.key. Default: the environment variable QUORATE_TLS.")
  void setTls(String path) {
    tls = path;
    hasTlsOption = true;
  }

  public ClientOptions(CliContext context) {
    this.tls = context.tls();
    this.context = context;
    this.servers = context.connect();
  }

  /** Returns the client, with the credentials of the user. The first call connects it. */
  public QuorateClient connect() throws InterruptedException {
    return client != null ? client : connect(QuorateClient.builder(servers).clientName("quorate"));
  }

  /** Returns a client without the namespace, for the znodes that belong to the whole ensemble. */
  public QuorateClient connectAtRoot() throws InterruptedException {
    if (connectString().namespace().isEmpty()) {
      return connect();
    }
    if (rootClient == null) {
      String addresses = String.join(",", connectString().addresses());
      rootClient = open(QuorateClient.builder(addresses).clientName("quorate"));
    }
    return rootClient;
  }

  public ConnectString connectString() {
    return ConnectString.parse(servers);
  }

  /** Connects as above, with other settings. The client is closed with this object. */
  public QuorateClient connect(QuorateClientBuilder builder) throws InterruptedException {
    client = open(builder);
    return client;
  }

  private QuorateClient open(QuorateClientBuilder builder) throws InterruptedException {
    List<Credential> credentials = credentials();
    QuorateClient connected = configure(builder, credentials).build();
    opened.add(connected);
    for (Credential credential : credentials) {
      if (!credential.isLogin()) {
        connected.addCredential(credential.scheme(), credential.bytes());
      }
    }
    return connected;
  }

  /** Returns a builder with the timeout, the TLS settings and the login of the user. */
  public QuorateClientBuilder builder() {
    return configure(QuorateClient.builder(servers), credentials());
  }

  private QuorateClientBuilder configure(
      QuorateClientBuilder builder, List<Credential> credentials) {
    if (!tls.isEmpty()) {
      builder.tls(Path.of(tls));
    }
    credentials.stream()
        .filter(Credential::isLogin)
        .forEach(login -> builder.credential(login.scheme(), login.bytes()));
    Path token = tokenFile();
    if (token != null) {
      builder.tokenFile(token);
    }
    return builder.requestTimeout(timeout);
  }

  /** Gives a request to an admin port the TLS settings and the login of the user. */
  public void authenticate(HttpURLConnection request) {
    if (request instanceof HttpsURLConnection secure && !tls.isEmpty()) {
      secure.setSSLSocketFactory(
          Certificates.read(TlsFiles.at(Path.of(tls))).context().getSocketFactory());
    }
    List<Credential> logins = new ArrayList<>(credentials());
    Path token = tokenFile();
    if (token != null) {
      logins.add(
          0,
          new Credential(
              Credential.TOKEN,
              SavedText.decode(LimitedInput.read(token)).strip().getBytes(StandardCharsets.UTF_8)));
    }
    logins.stream()
        .filter(Credential::isLogin)
        .findFirst()
        .ifPresent(login -> request.setRequestProperty("Authorization", authorization(login)));
  }

  private @Nullable Path tokenFile() {
    boolean takesVariable =
        !hasLoginOption() && context.auth().isEmpty() && !context.tokenFile().isEmpty();
    return takesVariable ? Path.of(context.tokenFile()) : tokenFile;
  }

  /** Returns whether the user has a credential, a token or a certificate. */
  public boolean hasLogin() {
    return !credentials().isEmpty()
        || tokenFile() != null
        || (!tls.isEmpty() && TlsFiles.at(Path.of(tls)).certificate() != null);
  }

  /** Such an option replaces the login of the environment, which is often that of the admin. */
  private boolean hasLoginOption() {
    return !auth.isEmpty()
        || authFile != null
        || tokenFile != null
        || (hasTlsOption && !tls.isEmpty() && TlsFiles.at(Path.of(tls)).certificate() != null);
  }

  private static String authorization(Credential login) {
    if (login.scheme().equals(Credential.PASSWORD)) {
      return "Basic " + Base64.getEncoder().encodeToString(login.bytes());
    }
    String token = new String(login.bytes(), StandardCharsets.UTF_8).strip();
    if (token.lines().count() != 1) { // the JDK's message would contain the token
      throw new IllegalArgumentException("expected a token of one line, found something else");
    }
    return "Bearer " + token;
  }

  @Override
  public void close() {
    opened.forEach(QuorateClient::close);
  }

  /** Returns the credentials of the options, or that of the environment if there are none. */
  public List<Credential> credentials() {
    List<Credential> credentials = new ArrayList<>();
    for (String text : auth) {
      credentials.add(credential(text, "--auth"));
    }
    if (authFile != null) {
      String lines = SavedText.decode(LimitedInput.read(authFile));
      lines
          .lines()
          .filter(line -> !line.isBlank())
          .forEach(line -> credentials.add(credential(line.strip(), authFile.toString())));
    }
    if (!hasLoginOption() && !context.auth().isEmpty()) {
      credentials.add(credential(context.auth(), "QUORATE_AUTH"));
    }
    return credentials;
  }

  /** Parses a credential. The message of a failure does not contain it. */
  private static Credential credential(String text, String source) {
    int colon = text.indexOf(':');
    if (colon < 1 || colon == text.length() - 1) {
      throw new IllegalArgumentException(
          source
              + ": expected SCHEME:CREDENTIAL, for example digest:user:password, found something"
              + " else");
    }
    return new Credential(
        text.substring(0, colon), text.substring(colon + 1).getBytes(StandardCharsets.UTF_8));
  }

  public String servers() {
    return servers;
  }

  public Duration timeout() {
    return timeout;
  }
}
