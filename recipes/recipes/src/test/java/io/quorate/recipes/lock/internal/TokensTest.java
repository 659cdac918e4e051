package io.quorate.recipes.lock.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import io.quorate.recipes.internal.EnsembleFixture;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Goal: a request uses no token that another request has used. Method: real servers. */
class TokensTest extends EnsembleFixture {
  private Ephemeral enqueue(QuorateClient client) {
    return Ephemeral.of(
        get(AcquireRequest.enqueue(client, path, RequestNames.permits(1), new byte[0])).znode());
  }

  /** A later request for permits can have been granted, but one for a lock cannot. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void zxidOfALaterRequestThatHasLeft_isATokenOnlyForALock(boolean isExclusive) throws Exception {
    QuorateClient client = client("ann");
    Window queue = new Window(LocalQueues.of(client), path, unused -> {});
    Tokens tokens = new Tokens(queue, isExclusive);
    Ephemeral own = enqueue(client);
    Ephemeral later = enqueue(client);
    client.delete(later.path());

    queue.update(() -> tokens.of(own).reserve(3));
    AtomicBoolean isCounted = new AtomicBoolean();
    ensemble.await(
        "the tokens",
        () -> {
          queue.update(() -> isCounted.set(!tokens.expectsMore()));
          return isCounted.get();
        });

    List<Long> taken = new ArrayList<>();
    while (tokens.available() > 0) {
      taken.add(tokens.take());
    }
    assertThat(taken)
        .hasSizeGreaterThanOrEqualTo(3)
        .startsWith(own.czxid())
        .isSorted()
        .doesNotHaveDuplicates();
    assertThat(taken.contains(later.czxid())).isEqualTo(isExclusive);
  }
}
