package io.quorate.server.cli.recipe;

import io.quorate.client.Deadline;
import io.quorate.server.threads.Worker;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Checks a service at intervals, over HTTP or TCP. The checks run on a background thread, so that a
 * service that hangs does not block the caller. Not thread-safe.
 */
final class HealthCheck implements AutoCloseable {
  /** The service is unhealthy after this many failures in a row. */
  private static final int FAILURES = 3;

  /** The service recovers after this many passes in a row. One is enough at the start. */
  private static final int PASSES = 2;

  /** Until the first pass, a service is checked at least this often. */
  private static final Duration STARTING_INTERVAL = Duration.ofMillis(250);

  private static final String PASSED = "";

  private final URI url;
  private final Duration interval;
  private final Duration timeout;
  private final Worker worker = new Worker("check");
  private volatile @Nullable HttpURLConnection request;
  private @Nullable CompletableFuture<String> pending;

  /** The time at which the pending check fails, or the next one begins. */
  private Deadline due = Deadline.after(Duration.ZERO, System::nanoTime);

  private boolean hasPassed;
  private boolean healthy;
  private int contradictions;
  private String failure = "no check has finished";

  HealthCheck(URI url, Duration interval, Duration timeout) {
    this.url = url;
    this.interval = interval;
    this.timeout = timeout;
  }

  /** Refuses a URL whose check could never pass. */
  static void validate(URI url) {
    String scheme = String.valueOf(url.getScheme());
    if (url.getRawUserInfo() != null) {
      throw new IllegalArgumentException("--check: expected a URL without a user or a password");
    }
    if (url.getHost() == null
        || url.getPort() > 65_535
        || !(scheme.matches("https?") || (scheme.equals("tcp") && url.getPort() > 0))) {
      throw new IllegalArgumentException(
          "--check: expected http://HOST:PORT/PATH, https://HOST:PORT/PATH or tcp://HOST:PORT,"
              + " found "
              + url);
    }
  }

  /** Starts or evaluates a check if one is due, and returns whether the service is healthy. */
  boolean poll() {
    CompletableFuture<String> check = pending;
    if (check == null) {
      if (due.hasPassed()) {
        pending = worker.call(this::probe);
        due = Deadline.after(timeout, System::nanoTime);
      }
    } else if (check.isDone() || due.hasPassed()) {
      count(check.getNow("no answer within " + timeout.toMillis() + " ms"));
      disconnect(); // the timeouts of a socket do not limit an answer that trickles in
      pending = null;
      boolean hurries = !hasPassed && STARTING_INTERVAL.compareTo(interval) < 0;
      due = Deadline.after(hurries ? STARTING_INTERVAL : interval, System::nanoTime);
    }
    return healthy;
  }

  /** Describes the last check that failed. */
  String failure() {
    return "the check " + url + " fails: " + failure;
  }

  private void count(String result) {
    boolean passed = result.equals(PASSED);
    if (!passed) {
      failure = result;
    }
    contradictions = passed == healthy ? 0 : contradictions + 1;
    if (contradictions >= (healthy ? FAILURES : hasPassed ? PASSES : 1)) {
      healthy = passed;
      hasPassed = true;
      contradictions = 0;
    }
  }

  private String probe() {
    int millis = (int) Math.min(Integer.MAX_VALUE, timeout.toMillis());
    try {
      if (url.getScheme().equals("tcp")) {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
          socket.connect(new InetSocketAddress(url.getHost(), url.getPort()), millis);
          return PASSED;
        }
      }
      HttpURLConnection http = (HttpURLConnection) url.toURL().openConnection(Proxy.NO_PROXY);
      request = http;
      http.setConnectTimeout(millis);
      http.setReadTimeout(millis);
      http.setInstanceFollowRedirects(false); // a login page or another host proves nothing
      http.setRequestProperty("Accept", "*/*");
      http.setRequestProperty("Connection", "close");
      int status = http.getResponseCode();
      return status / 100 == 2
          ? PASSED
          : "expected the status 2xx, found "
              + status
              + (status / 100 == 3 ? "; a check follows no redirects" : "");
    } catch (IOException | RuntimeException e) { // the JDK throws both after a disconnect
      return e.toString();
    }
  }

  private void disconnect() {
    HttpURLConnection http = request;
    request = null;
    if (http != null) {
      http.disconnect();
    }
  }

  @Override
  public void close() {
    disconnect();
    worker.close();
  }
}
