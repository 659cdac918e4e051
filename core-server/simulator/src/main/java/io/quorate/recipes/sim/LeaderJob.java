package io.quorate.recipes.sim;

import io.quorate.recipes.history.GrantWeight;
import io.quorate.recipes.history.Kind;
import io.quorate.recipes.leader.LeaderLatch;
import io.quorate.recipes.leader.Term;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Takes part in an election. At the end it must lead once more before it leaves. */
final class LeaderJob implements Job {
  private static final String PATH = "/leader";

  private final ClientContext context;
  private final RandomStream random;
  private final LeaderLatch latch;
  private @Nullable RecordedGrant held;
  private long queuedNanos;
  private boolean leaving;
  private boolean settled;

  LeaderJob(ClientContext context) {
    this.context = context;
    this.random = context.random("leader");
    this.queuedNanos = context.monitor().nowNanos();
    this.latch =
        context
            .recipes()
            .leader(PATH, context.name())
            .handOver(Duration.ofSeconds(2))
            .onElected(this::elected)
            .onDeposed(this::deposed);
  }

  @Override
  public void begin() {
    latch.start();
    step();
  }

  private void elected(Term term) {
    context.note(Kind.ELECTED, PATH, term.fencingToken(), 0, "");
    held = new RecordedGrant(context, PATH, GrantWeight.ALL, term, queuedNanos);
  }

  private void deposed(Term term) {
    RecordedGrant was = held;
    held = null;
    if (was != null) {
      was.releasing();
    }
    context.note(Kind.DEPOSED, PATH, term.fencingToken(), 0, "");
    queuedNanos = context.monitor().nowNanos();
  }

  private void step() {
    if (settled) {
      return;
    }
    RecordedGrant leading = held;
    if (leading != null) {
      leading.store();
      if (context.isSettling() && latch.isLeader()) {
        leave();
      } else {
        var unused = leading.guard(); // it records its own result
        if (random.oneIn(15)) {
          latch.term().ifPresent(term -> context.afterwards(term.releaseAsync(), () -> {}));
        } else if (random.oneIn(15)) {
          context.then(
              latch.deposeAsync(), asked -> {}, failure -> context.failed("depose", failure));
        }
      }
    }
    context.after(random.between(20, 200) * RandomStream.MILLI, this::step);
  }

  private void leave() {
    if (!leaving) {
      leaving = true;
      context.afterwards(latch.closeAsync(), () -> settled = true);
    }
  }

  @Override
  public void settle() {
    // The next step notices that the run is settling.
  }

  @Override
  public boolean isSettled() {
    return settled;
  }

  @Override
  public String toString() {
    return latch.toString();
  }
}
