package io.quorate.server.cli.backup;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.server.base.Progress;
import io.quorate.server.cli.command.ClientOptions;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.cli.io.FailureMessages;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;

/**
 * A backup that is arriving from the admin port of a server.
 *
 * @param url of that server
 */
record BackupDownload(String url, InputStream body) {
  private static final int REASON_BYTES_MAX = 16 << 10;

  static boolean isUrl(String text) {
    return text.startsWith("http://") || text.startsWith("https://");
  }

  /**
   * Returns the backup of the first server that sends one.
   *
   * @param urls of admin ports, separated by commas
   */
  static BackupDownload open(String urls, ClientOptions options, Progress progress) {
    List<String> failures = new ArrayList<>();
    for (String url : urls.split("\\s*,\\s*")) {
      progress.begin("Waiting for a backup from " + url);
      try {
        return new BackupDownload(url, request(url, options));
      } catch (IOException e) {
        failures.add(
            url
                + ": "
                + (e instanceof UnknownHostException ? "unknown host" : FailureMessages.reason(e)));
      }
    }
    throw new CommandFailure(ExitCodes.UNAVAILABLE, String.join("; ", failures));
  }

  /** Tells a server that its backup is verified and stored. */
  static void confirm(String url, ClientOptions options) throws IOException {
    HttpURLConnection connection = connect(url, "/backup/saved", options);
    connection.setRequestMethod("POST");
    if (connection.getResponseCode() != HttpURLConnection.HTTP_OK) {
      throw new IOException(reason(connection));
    }
    connection.disconnect();
  }

  private static HttpURLConnection connect(String url, String path, ClientOptions options)
      throws IOException {
    if (!isUrl(url) || URI.create(url).getAuthority() == null) {
      throw new IllegalArgumentException(
          "expected the URL of an admin port, such as http://127.0.0.1:9181, found " + url);
    }
    HttpURLConnection connection =
        (HttpURLConnection) URI.create(url).resolve(path).toURL().openConnection();
    int timeoutMillis = (int) Math.min(Integer.MAX_VALUE, options.timeout().toMillis());
    connection.setConnectTimeout(timeoutMillis);
    connection.setReadTimeout(timeoutMillis);
    connection.setInstanceFollowRedirects(false);
    options.authenticate(connection);
    return connection;
  }

  private static InputStream request(String url, ClientOptions options) throws IOException {
    HttpURLConnection connection = connect(url, "/backup", options);
    int status = connection.getResponseCode();
    if (status == HttpURLConnection.HTTP_OK) {
      return connection.getInputStream();
    }
    String reason = reason(connection);
    if (status == HttpURLConnection.HTTP_UNAUTHORIZED
        || status == HttpURLConnection.HTTP_FORBIDDEN) {
      throw new CommandFailure("%s: %s See --token-file, --auth and --tls.".formatted(url, reason));
    }
    throw new IOException(reason);
  }

  /** Returns the detail of the server's problem, or the status if the answer comes from a proxy. */
  private static String reason(HttpURLConnection connection) throws IOException {
    try (InputStream body = connection.getErrorStream()) {
      return body != null && "application/problem+json".equals(connection.getContentType())
          ? new ObjectMapper().readTree(body.readNBytes(REASON_BYTES_MAX)).path("detail").asText()
          : "Expected the HTTP status 200, found " + connection.getResponseCode() + ".";
    }
  }
}
