package io.quorate.recipes.internal;

import io.quorate.client.ClientClosedException;
import io.quorate.client.Op;
import io.quorate.client.OperationException;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.QuorateClient;
import io.quorate.client.SessionLostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes an ephemeral znode of this client, and repeats that until the znode or its session is
 * gone. A later znode at the same path stays.
 */
public final class Removal {
  private static final Logger LOG = LoggerFactory.getLogger(Removal.class);

  private final QuorateClient client;
  private final Ephemeral znode;
  private final Runnable whenGone;
  private final Backoff pause;
  private List<Op> also;

  /**
   * @param also what to do in the same transaction, if that is possible
   * @param whenGone is called once
   */
  public Removal(QuorateClient client, Ephemeral znode, List<Op> also, Runnable whenGone) {
    this.client = client;
    this.znode = znode;
    this.also = List.copyOf(also);
    this.whenGone = whenGone;
    this.pause = new Backoff(client.spi(), Duration.ofMillis(200), Duration.ofSeconds(10));
  }

  public void begin() {
    if (client.sessionId() != znode.sessionId()) {
      whenGone.run();
      return;
    }
    List<Op> ops = new ArrayList<>();
    ops.add(Op.checkCzxid(znode.path(), znode.czxid()));
    ops.add(Op.delete(znode.path()));
    ops.addAll(also);
    Settled.then(
        client.multiAsync(ops),
        client.spi().executor(),
        deleted -> whenGone.run(),
        this::onFailure);
  }

  private void onFailure(Throwable failure) {
    if (failure instanceof OperationException refused && refused.opIndex() >= 2) {
      also = List.of();
      begin();
    } else if (Settled.isGone(failure)
        || failure instanceof SessionLostException
        || failure instanceof ClientClosedException
        || (failure instanceof OutcomeUnknownException
            && client.sessionId() != znode.sessionId())) {
      whenGone.run();
    } else {
      Duration wait = pause.next();
      LOG.debug(
          "Deleting {} again in {} ms: {}", znode.path(), wait.toMillis(), failure.toString());
      var unused = client.spi().schedule(wait, this::begin);
    }
  }
}
