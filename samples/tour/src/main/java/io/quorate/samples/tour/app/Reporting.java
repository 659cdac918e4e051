package io.quorate.samples.tour.app;

import io.quorate.client.GrantLostException;
import io.quorate.client.Op;
import io.quorate.client.QuorateException;
import io.quorate.data.CreateMode;
import io.quorate.recipes.leader.LeaderLatch;
import io.quorate.recipes.leader.Term;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Stands for election; whoever leads writes the lines of a report, each with its epoch. */
final class Reporting implements Part {
  private static final Duration ONE_LINE = Duration.ofMillis(10);

  private final AtomicReference<@Nullable Term> leading = new AtomicReference<>();

  @Override
  public void play(App app) throws InterruptedException {
    try (LeaderLatch latch =
        app.recipes()
            .leader("/leaders/report", app.name())
            .onElected(term -> elected(app, term))
            .onDeposed(term -> deposed(app, term))
            .start()) {
      app.say("STANDS", latch.id());
      while (true) {
        app.work(ONE_LINE);
        Term term = leading.get();
        if (term != null) {
          write(app, term);
        }
      }
    }
  }

  private void elected(App app, Term term) {
    app.say("GRANT", term.fencingToken());
    term.onLost(loss -> app.say("LOST", term.fencingToken(), loss.cause()));
    leading.set(term);
  }

  private void deposed(App app, Term term) {
    if (!app.makes(Mistake.GUARD)) {
      leading.compareAndSet(term, null);
    }
  }

  private static void write(App app, Term term) throws InterruptedException {
    byte[] text = (app.name() + " " + term.fencingToken()).getBytes(StandardCharsets.UTF_8);
    Op line = Op.create("/report/line-", text, CreateMode.PERSISTENT_SEQUENTIAL);
    try {
      app.client().multi(app.makes(Mistake.GUARD) ? List.of(line) : List.of(term.guard(), line));
    } catch (GrantLostException e) {
      app.say("REFUSED", term.fencingToken(), "by the guard");
    } catch (QuorateException e) {
      app.say("WRITE_FAILED", e);
    }
  }
}
