package io.quorate.spring.discovery;

import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.internal.Pick;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;

/**
 * One HTTP call to a service. It has the rule for retries, which all HTTP clients share. A drain of
 * its instance waits until the call is closed. Thread-safe.
 *
 * <p>A request is <em>repeatable</em> if its method is idempotent and its body is in memory. It
 * goes to another instance after a failed connection, or after a first answer of 502 or 503.
 *
 * <p>Any other request is given to the HTTP client only once. No exception proves that it was not
 * sent, because a client can retry or follow a redirect by itself. Instead, we test the instance
 * with a connection of our own before we send such a request.
 */
final class ServiceCall implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceCall.class);

  /** RFC 9110, section 9.2.2. */
  private static final Set<String> IDEMPOTENT =
      Set.of("GET", "HEAD", "OPTIONS", "TRACE", "PUT", "DELETE");

  /** A request that crashes its instance must not reach them all. */
  private static final int SENDS_MAX = 3;

  /** An interceptor that throws can drop a response without closing it. */
  private static final Duration UNREAD = Duration.ofSeconds(10);

  private static final int PROBE_MILLIS = 1000;

  /** Finds the instance for a retry. Can block. */
  @FunctionalInterface
  interface Alternatives {
    Optional<Pick> except(Set<String> triedIds);
  }

  /** Sends a request to one instance, and waits for the head of the response. */
  @FunctionalInterface
  interface Sender<T> {
    Answer<T> send(Instance instance) throws IOException;
  }

  /**
   * @param discard releases the connection if the caller does not get this response
   */
  record Answer<T>(T response, int status, Runnable discard) {}

  private final Service service;
  private final boolean repeatable;
  private final Alternatives alternatives;
  private final Set<String> tried = ConcurrentHashMap.newKeySet();
  private final AtomicInteger sends = new AtomicInteger();
  private final CompletableFuture<Boolean> read = new CompletableFuture<>();
  private volatile Pick target;
  private volatile boolean closed;

  ServiceCall(Service service, boolean repeatable, Pick first, Alternatives alternatives) {
    this.service = service;
    this.repeatable = repeatable;
    this.target = first;
    this.alternatives = alternatives;
  }

  static boolean isIdempotent(String method) {
    return IDEMPOTENT.contains(method);
  }

  /** Returns whether a gateway can repeat a request. It streams the body, so there must be none. */
  static boolean isRepeatable(HttpMethod method, HttpHeaders headers) {
    // HTTP/2 can send a body without announcing it.
    boolean hasBody =
        headers.getContentLength() > 0
            || headers.getFirst(HttpHeaders.TRANSFER_ENCODING) != null
            || (headers.getContentLength() < 0
                && (method.equals(HttpMethod.PUT)
                    || (method.equals(HttpMethod.DELETE)
                        && headers.getFirst(HttpHeaders.CONTENT_TYPE) != null)));
    return isIdempotent(method.name()) && !hasBody;
  }

  Instance instance() {
    return target.instance();
  }

  /** Makes the attempts on this thread. The call stays open only if it returns a response. */
  <T> T send(Sender<T> sender) throws IOException {
    try {
      if (needsProbe()) {
        skipUnreachable();
      }
      while (true) {
        Answer<T> answer;
        try {
          answer = sender.send(instance());
        } catch (IOException e) {
          if (retriesAfter(e)) {
            continue;
          }
          throw e;
        }
        if (!wantsRetryAfter(answer.status()) || !moveOn()) {
          return answer.response();
        }
        answer.discard().run();
      }
    } catch (IOException | RuntimeException | Error e) {
      close();
      throw e;
    }
  }

  /** Returns whether to call {@link #skipUnreachable} before the first attempt. */
  boolean needsProbe() {
    return !repeatable && !service.hasJustAnswered(instance());
  }

  /**
   * Passes over the instances that accept no connection. The last one gets the request anyway,
   * because the HTTP client may reach it through a proxy. Can block.
   *
   * @return true
   */
  boolean skipUnreachable() {
    while (!acceptsConnections()) {
      blame("It accepts no connection.");
      if (!moveOn()) {
        break;
      }
    }
    return true;
  }

  /** Counts an answer. Only the first one can cause a retry, because retries add to an overload. */
  boolean wantsRetryAfter(int status) {
    target.answered(status);
    service.answered(instance());
    return sends.incrementAndGet() == 1 && repeatable && (status == 502 || status == 503);
  }

  /** Counts a failure, and returns whether the call has moved to another instance. Can block. */
  boolean retriesAfter(Throwable failure) {
    Failure kind = Failure.of(failure);
    if (kind == Failure.OTHER) {
      return false;
    }
    // An instance that accepts connections has probably redirected the client to a dead address.
    if (kind != Failure.NOT_CONNECTED || !acceptsConnections()) {
      blame(failure.toString());
    }
    return kind != Failure.TIMED_OUT
        && repeatable
        && sends.incrementAndGet() < SENDS_MAX
        && moveOn()
        && skipUnreachable();
  }

  private void blame(String reason) {
    target.failed();
    LOG.info("The instance {} of {} has failed: {}", instance().id(), service.name(), reason);
  }

  /** Changes to an instance that this call has not tried, if there is one. Can block. */
  boolean moveOn() {
    tried.add(instance().id());
    Optional<Pick> next = alternatives.except(tried);
    if (next.isEmpty()) {
      return false;
    }
    target.close();
    target = next.get();
    if (closed) {
      target.close(); // The caller has cancelled meanwhile.
    }
    return !closed;
  }

  private boolean acceptsConnections() {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(instance().host(), instance().port()), PROBE_MILLIS);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** Closes this call after a while, unless {@link #reading} is called before. */
  void closeIfUnread() {
    var unused =
        read.completeOnTimeout(false, UNREAD.toMillis(), TimeUnit.MILLISECONDS)
            .thenAccept(
                begun -> {
                  if (!begun) {
                    close();
                  }
                });
  }

  void reading() {
    read.complete(true);
  }

  /** Returns a view of the response's body that closes this call when it ends. */
  InputStream closeAfter(InputStream body) {
    return new FilterInputStream(body) {
      @Override
      public int read() throws IOException {
        reading();
        return closeAtEnd(in.read());
      }

      @Override
      public int read(byte[] bytes, int offset, int length) throws IOException {
        reading();
        return closeAtEnd(in.read(bytes, offset, length));
      }

      private int closeAtEnd(int result) {
        if (result < 0) {
          ServiceCall.this.close();
        }
        return result;
      }

      @Override
      public void close() throws IOException {
        try {
          in.close();
        } finally {
          ServiceCall.this.close();
        }
      }
    };
  }

  @Override
  public void close() {
    closed = true;
    reading(); // Cancels the timer.
    target.close();
  }
}
