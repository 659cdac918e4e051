package io.quorate.server.http;

import io.quorate.data.Zxid;
import io.quorate.recipes.config.ReaderStatus;
import io.quorate.recipes.config.Releases;
import io.quorate.recipes.config.RolloutStatus;
import io.quorate.recipes.config.Stages;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The readers, the running rollouts and the policy of a path, as the client gets them. */
record ConfigStatus(List<Reader> readers, List<Progress> rollouts, @Nullable Policy policy) {
  record Reader(
      String path,
      String sessionId,
      String name,
      String application,
      Map<String, String> labels,
      long release,
      String state,
      String reason,
      List<String> restartKeys,
      String rollout) {
    static Reader of(ReaderStatus it) {
      return new Reader(
          it.path(),
          Zxid.format(it.session()),
          it.name(),
          it.application(),
          it.labels(),
          it.release(),
          nameOf(it.state()),
          it.reason(),
          it.restartKeys(),
          it.rollout());
    }
  }

  record Mark(String sessionId, String name, String application, String state, String reason) {
    static Mark of(RolloutStatus.Mark it) {
      return new Mark(
          Zxid.format(it.session()), it.name(), it.application(), nameOf(it.state()), it.reason());
    }
  }

  record Progress(
      String id,
      String message,
      List<String> paths,
      List<String> stages,
      int stage,
      String phase,
      String outcome,
      List<Mark> processes,
      List<String> restartKeys,
      List<String> unvalidatedKeys,
      List<String> lines) {
    static Progress of(RolloutStatus it) {
      return new Progress(
          it.id(),
          it.message(),
          it.paths(),
          it.stages(),
          it.stage(),
          nameOf(it.phase()),
          nameOf(it.outcome()),
          it.processes().stream().map(Mark::of).toList(),
          it.restartKeys(),
          it.unvalidatedKeys(),
          it.lines());
    }
  }

  record Policy(String stages, long observeMillis, boolean approval) {
    static Policy of(Stages it) {
      return new Policy(it.text(), it.observation().toMillis(), it.needsApproval());
    }
  }

  static CompletableFuture<ConfigStatus> read(Releases releases) {
    var readers = releases.readersAsync();
    var rollouts = releases.rolloutsAsync();
    var policy = releases.policyAsync("");
    return CompletableFuture.allOf(readers, rollouts, policy)
        .thenApply(
            done ->
                new ConfigStatus(
                    readers.join().stream().map(Reader::of).toList(),
                    rollouts.join().stream().map(Progress::of).toList(),
                    policy.join().map(Policy::of).orElse(null)));
  }

  private static String nameOf(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
