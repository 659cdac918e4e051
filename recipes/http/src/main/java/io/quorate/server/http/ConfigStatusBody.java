package io.quorate.server.http;

import io.quorate.recipes.config.ReaderStatus;
import io.quorate.recipes.config.Releases;
import io.quorate.recipes.config.RolloutStatus;
import io.quorate.recipes.config.Stages;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The readers, the running rollouts and the policy of a path, as the client gets them. */
record ConfigStatusBody(
    List<ReaderStatus> readers, List<RolloutStatus> rollouts, @Nullable Policy policy) {
  record Policy(String stages, long observeMillis, boolean approval, List<String> identities) {
    static Policy of(Stages it) {
      return new Policy(
          it.text(), it.observation().toMillis(), it.needsApproval(), it.identities());
    }
  }

  static CompletableFuture<ConfigStatusBody> read(Releases releases) {
    var readers = releases.readersAsync();
    var rollouts = releases.rolloutsAsync();
    var policy = releases.policyAsync("");
    return CompletableFuture.allOf(readers, rollouts, policy)
        .thenApply(
            done ->
                new ConfigStatusBody(
                    readers.join(), rollouts.join(), policy.join().map(Policy::of).orElse(null)));
  }
}
