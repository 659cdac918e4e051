package io.quorate.spring.discovery;

import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** What the exception of an HTTP client says about a call. */
enum Failure {
  /**
   * The last attempt of the client found no connection. An earlier one may have sent the request.
   */
  NOT_CONNECTED,
  /** The connection broke, so the instance may have run the request. */
  BROKEN,
  /** The instance is slow or frozen. A retry would multiply the wait of the caller. */
  TIMED_OUT,
  /** The fault is not in the instance or the network, for example an interrupt. */
  OTHER;

  static Failure of(Throwable failure) {
    List<Throwable> chain =
        Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(20).toList();
    if (Thread.currentThread().isInterrupted()
        || chain.stream().anyMatch(InterruptedException.class::isInstance)
        // The client of a gateway has left during its upload.
        || chain.stream()
            .anyMatch(each -> each.getClass().getSimpleName().equals("ClientAbortException"))) {
      return OTHER;
    }
    if (chain.stream().anyMatch(Failure::isConnectFailure)) {
      return NOT_CONNECTED;
    }
    if (chain.stream().anyMatch(each -> each.getClass().getSimpleName().contains("Timeout"))) {
      return TIMED_OUT;
    }
    return chain.stream().anyMatch(IOException.class::isInstance) ? BROKEN : OTHER;
  }

  /** The JDK, Apache, Jetty and Netty have no common class for a connect timeout. */
  private static boolean isConnectFailure(Throwable failure) {
    return failure instanceof ConnectException
        || failure instanceof NoRouteToHostException
        || failure instanceof UnknownHostException
        || failure instanceof UnresolvedAddressException
        || failure.getClass().getSimpleName().endsWith("ConnectTimeoutException")
        || (failure instanceof SocketTimeoutException
            && String.valueOf(failure.getMessage()).matches("(?i)connect time.*"));
  }
}
