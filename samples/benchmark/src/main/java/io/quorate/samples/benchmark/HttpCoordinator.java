package io.quorate.samples.benchmark;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Quorate's HTTP API, used by the rules of docs/http-api.md. */
final class HttpCoordinator implements Coordinator {
  private static final Duration ATTEMPT = Duration.ofSeconds(2);

  /** For requests that are not measured. The first ones meet servers that are still cold. */
  private static final Duration SETUP = Duration.ofSeconds(30);

  private static final long RENEWAL_MILLIS = 2_000;
  private static final ObjectMapper JSON = new ObjectMapper();

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final List<String> servers;

  HttpCoordinator(List<String> servers) {
    this.servers = servers;
  }

  @Override
  public List<String> servers() {
    return servers;
  }

  /** Stays with one server until a request fails there. */
  private final class Caller {
    private final List<String> addresses;
    private int current;

    Caller(int client) {
      addresses = List.of(servers.get(client % servers.size()).split(",", -1));
      current = client;
    }

    synchronized JsonNode post(String operation, Map<String, ?> body, Duration timeout)
        throws IOException, InterruptedException {
      URI uri =
          URI.create("http://" + addresses.get(current % addresses.size()) + "/v1/" + operation);
      HttpRequest request =
          HttpRequest.newBuilder(uri)
              .timeout(timeout)
              .POST(HttpRequest.BodyPublishers.ofByteArray(JSON.writeValueAsBytes(body)))
              .build();
      try {
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() != 200) {
          throw new IOException(
              uri + " answered " + response.statusCode() + " " + response.body().strip());
        }
        return JSON.readTree(response.body());
      } catch (IOException e) {
        current++;
        throw e;
      }
    }
  }

  @Override
  public Writer writer(int client, String path) throws Exception {
    Caller caller = new Caller(client);
    caller.post("znodes/create", Map.of("path", path, "value", ""), SETUP);
    return value -> caller.post("znodes/set", Map.of("path", path, "value", value), ATTEMPT);
  }

  @Override
  public Lock lock(int client, String path) {
    return new RenewedLock(new Caller(client), path);
  }

  private static final class RenewedLock implements Lock {
    private final Caller caller;
    private final String path;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private String lease = "";
    private String token = "";
    private long safeUntilNanos;
    private boolean lapsed;

    RenewedLock(Caller caller, String path) {
      this.caller = caller;
      this.path = path;
    }

    @Override
    public void acquire() throws IOException, InterruptedException {
      lease = caller.post("leases/create", Map.of(), SETUP).get("lease").asText();
      safeUntilNanos = request("locks/acquire", "owner", "o", SETUP);
      var unused =
          timer.scheduleAtFixedRate(
              this::renew, RENEWAL_MILLIS, RENEWAL_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Returns the new end of the safe time. */
    private long request(String operation, String field, String value, Duration timeout)
        throws IOException, InterruptedException {
      long sentNanos = System.nanoTime();
      JsonNode grant =
          caller.post(operation, Map.of("path", path, "lease", lease, field, value), timeout);
      token = grant.get("fencingToken").asText();
      return sentNanos + TimeUnit.MILLISECONDS.toNanos(grant.get("safeForMillis").asLong());
    }

    private void renew() {
      try {
        long nextNanos = request("locks/renew", "fencingToken", token, ATTEMPT);
        synchronized (this) {
          lapsed = !wasAlwaysSafe();
          safeUntilNanos = nextNanos;
        }
      } catch (IOException e) {
        System.err.println("A renewal has failed: " + e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      if (!wasAlwaysSafe()) {
        timer.shutdown();
      }
    }

    @Override
    public synchronized boolean wasAlwaysSafe() {
      return !lapsed && System.nanoTime() - safeUntilNanos < 0;
    }

    @Override
    public void release() throws IOException, InterruptedException {
      timer.shutdown();
      caller.post("leases/revoke", Map.of("lease", lease), SETUP);
    }
  }

  @Override
  public Writer value(String path, Consumer<String> onChange) {
    throw new UnsupportedOperationException("No workload measures notifications over HTTP.");
  }

  @Override
  public void close() {
    // The threads of the HTTP client are daemons.
  }
}
