package io.quorate.server.transport.client;

import io.quorate.data.internal.ServerStatus;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/** Asks other members for their status on behalf of clients. Called on the event loop. */
public interface MemberStatuses {
  /** For a port without a connection to other servers. */
  MemberStatuses NONE = serverId -> CompletableFuture.failedFuture(new TimeoutException());

  /** The future fails if the member does not answer in time. It completes on any thread. */
  CompletableFuture<ServerStatus> of(int serverId);
}
