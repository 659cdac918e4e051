package io.quorate.recipes.torture;

import io.quorate.recipes.history.Kind;
import io.quorate.recipes.history.Share;
import io.quorate.recipes.leader.LeaderLatch;
import io.quorate.recipes.leader.Term;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** Takes part in an election, and steps down now and then. */
final class LeaderJob implements Job {
  static final String PATH = "/leaders/torture";

  private final ClientLife life;
  private final SplittableRandom dice;
  private final LeaderLatch latch;
  private final Loop loop;
  private volatile @Nullable Held held;

  /** When it queued at the earliest. */
  private volatile long queuedNanos = System.nanoTime();

  LeaderJob(ClientLife life) {
    this.life = life;
    this.dice = life.dice("leader");
    this.latch =
        life.recipes()
            .leader(PATH, life.name())
            .onElected(this::elected)
            .onDeposed(this::deposed)
            .start();
    this.loop = new Loop(life, "leader", this::step);
  }

  private void elected(Term term) {
    life.note(Kind.ELECTED, PATH, term.fencingToken(), 0, "");
    held = new Held(life, PATH, Share.ALL, term, queuedNanos);
  }

  private void deposed(Term term) {
    Held was = held;
    held = null;
    if (was != null) {
      was.releasing();
    }
    life.note(Kind.DEPOSED, PATH, term.fencingToken(), 0, "");
    queuedNanos = System.nanoTime();
  }

  private void step() throws InterruptedException {
    life.spend(20 + dice.nextInt(80));
    Held leading = held;
    if (leading == null) {
      return;
    }
    leading.promised();
    leading.store();
    life.client().join(leading.guard());
    if (dice.nextInt(20) == 0) {
      latch.term().ifPresent(Term::close);
    } else if (dice.nextInt(20) == 0) {
      life.client().join(latch.deposeAsync());
    }
  }

  @Override
  public void settle() throws InterruptedException {
    loop.stop();
  }
}
