package io.quorate.server.console;

import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.internal.async.Futures;
import io.quorate.recipes.job.internal.JobControl;
import io.quorate.server.http.HttpApi;
import io.quorate.server.web.HttpProblem;
import io.quorate.server.web.User;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * An order for a job. It runs with the identities of the user, so the servers check and audit it
 * like any other write.
 *
 * @param firstMillis with the last time, the planned times that the user has seen
 */
record JobEdit(@Nullable Action action, @Nullable String path, long firstMillis, long lastMillis) {
  /** The console must answer within {@link Budget#TIME}. */
  private static final Duration CANCEL_TIME = Duration.ofSeconds(3);

  enum Action {
    REPEAT,
    FORCE,
    DISMISS,
    CANCEL
  }

  JobControl.Reply apply(HttpApi http, User user) {
    String job = Query.valid(Objects.requireNonNullElse(path, ""));
    if (action == null || job.equals(ZnodePath.ROOT)) {
      throw HttpProblem.Code.INVALID_REQUEST.because("Expected an action and the path of a job.");
    }
    return Budget.await(
        http.withClient(
            user,
            client ->
                order(new JobControl(client, job), action).exceptionallyCompose(JobEdit::refused)),
        "The order has no answer yet, and may still take effect. Watch the job.");
  }

  private CompletableFuture<JobControl.Reply> order(JobControl job, Action wanted) {
    return switch (wanted) {
      case REPEAT, FORCE -> job.repeat(firstMillis, lastMillis, wanted == Action.FORCE);
      case DISMISS -> job.dismiss(firstMillis, lastMillis);
      case CANCEL -> job.cancel(firstMillis, CANCEL_TIME);
    };
  }

  private static CompletableFuture<JobControl.Reply> refused(Throwable failure) {
    return Futures.unwrap(failure) instanceof JobControl.Refusal refusal
        ? CompletableFuture.completedFuture(
            new JobControl.Reply(false, String.valueOf(refusal.getMessage())))
        : CompletableFuture.failedFuture(failure);
  }
}
