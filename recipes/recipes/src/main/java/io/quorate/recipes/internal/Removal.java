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
 * gone. A later znode at the same path stays. The aliases of a request are deleted with it.
 */
public final class Removal {
  private static final Logger LOG = LoggerFactory.getLogger(Removal.class);

  private final QuorateClient client;
  private final Ephemeral znode;
  private final Runnable whenGone;
  private final Backoff pause;
  private List<Op> also;

  /** The aliases that the transaction deletes. After a failure, each is deleted separately. */
  private List<Ephemeral> aliases;

  /**
   * @param also what to do in the same transaction, if that is possible
   * @param whenGone is called once
   */
  public Removal(QuorateClient client, Ephemeral znode, List<Op> also, Runnable whenGone) {
    this.client = client;
    this.znode = znode;
    this.also = List.copyOf(also);
    this.aliases = znode.aliases();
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
    aliases.forEach(alias -> ops.add(Op.delete(alias.path())));
    ops.addAll(also);
    Settled.then(
        client.multiAsync(ops),
        client.spi().executor(),
        deleted -> removeSeparately(aliases.isEmpty() ? znode.aliases() : List.of()),
        this::onFailure);
  }

  private void removeSeparately(List<Ephemeral> rest) {
    if (rest.isEmpty()) {
      whenGone.run();
    } else {
      Runnable next = () -> removeSeparately(rest.subList(1, rest.size()));
      new Removal(client, rest.get(0), List.of(), next).begin();
    }
  }

  private void onFailure(Throwable failure) {
    if (failure instanceof OperationException refused && refused.opIndex() >= 2) {
      if (refused.opIndex() < 2 + aliases.size()) {
        aliases = List.of();
      } else {
        also = List.of();
      }
      begin();
    } else if (Settled.isGone(failure)) {
      removeSeparately(znode.aliases());
    } else if (failure instanceof SessionLostException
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
