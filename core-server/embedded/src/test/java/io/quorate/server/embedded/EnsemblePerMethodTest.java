package io.quorate.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.QuorateClient;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;

/**
 * Goal: with scope METHOD, tests do not see each other's data. Method: runs the same test twice.
 */
@QuorateEnsemble(servers = 1, scope = QuorateEnsemble.Scope.METHOD)
class EnsemblePerMethodTest {
  @BeforeEach
  void create(QuorateClient client) throws InterruptedException {
    client.create("/before", null); // fails if the other test's znode is visible
  }

  @RepeatedTest(2)
  void test_getsAnEnsembleOfItsOwnAndOneClient(EmbeddedEnsemble ensemble, QuorateClient client)
      throws InterruptedException {
    assertThat(client.exists("/before")).isPresent();
    assertThat(client.clientName()).isNotEmpty();
    assertThat(ensemble.ids()).containsExactly(1);
  }
}
