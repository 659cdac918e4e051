package io.quorate.samples.tour.app;

import io.quorate.client.GrantLostException;
import io.quorate.client.NodeExistsException;
import io.quorate.client.Op;
import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.QuorateException;
import io.quorate.client.SessionLostException;
import io.quorate.recipes.Grant;
import io.quorate.recipes.lock.DistributedLock;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Takes a lock, works, gives it back, and again.
 *
 * <p>Its work is a write to a store outside, with the token, and a write in Quorate, guarded by the
 * grant. On purpose it does not ask before a write whether the lock is still held: a process can be
 * stopped between asking and writing, so asking protects nothing.
 */
final class Invoicing implements Part {
  private static final Duration ACQUIRE_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration HOLD = Duration.ofMillis(80);
  private static final Duration ONE_WRITE = Duration.ofMillis(10);
  private static final Duration LOSS_TIMEOUT = Duration.ofSeconds(5);
  private static final long GAP_TOLD_MILLIS = 50;
  private static final String INVOICE = "/invoice-7";

  @Override
  public void play(App app) throws InterruptedException {
    createInvoice(app);
    DistributedLock lock = app.recipes().lock("/locks/invoice-7");
    try (FencedStore.Client store = new FencedStore.Client(app.storePort())) {
      while (true) {
        try (Grant grant = lock.acquire(ACQUIRE_TIMEOUT)) {
          app.say("GRANT", grant.fencingToken(), grant.safeUntil().remaining().toMillis());
          bill(app, grant, store);
        }
        app.work(ONE_WRITE); // so that the others get it, too
      }
    }
  }

  /** On a busy machine, a process that has just started can lose its short session. */
  private static void createInvoice(App app) throws InterruptedException {
    while (true) {
      try {
        app.client().create(INVOICE, null);
        return;
      } catch (NodeExistsException e) {
        return;
      } catch (SessionLostException | OutcomeUnknownException e) {
        app.say("NOT_CREATED", e);
      }
    }
  }

  private static void bill(App app, Grant grant, FencedStore.Client store)
      throws InterruptedException {
    CountDownLatch lost = new CountDownLatch(1);
    grant.onLost(
        loss -> {
          app.say("LOST", grant.fencingToken(), loss.cause());
          lost.countDown();
        });
    boolean toldToHold = false;
    boolean written = true;
    long lastNanos = System.nanoTime();
    long endNanos = lastNanos + HOLD.toNanos();
    while (written && (app.isHolding() || System.nanoTime() - endNanos < 0)) {
      if (app.isHolding() && !toldToHold) {
        toldToHold = true;
        app.say("HOLDING", grant.fencingToken());
      }
      app.work(ONE_WRITE);
      written = writeOutside(app, grant, store) && writeInside(app, grant, store);
      long now = System.nanoTime();
      long gapMillis = Duration.ofNanos(now - lastNanos).toMillis();
      lastNanos = now;
      if (gapMillis >= GAP_TOLD_MILLIS) {
        app.say("GAP", gapMillis);
      }
    }
    if (!written && !lost.await(LOSS_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
      app.say("FAILED", "a write was refused, but the grant was not lost");
    }
  }

  /** The store outside can be protected by nothing but the token. */
  private static boolean writeOutside(App app, Grant grant, FencedStore.Client store) {
    boolean taken = store.write(grant.fencingToken(), app.name());
    if (!taken) {
      app.say("REFUSED", grant.fencingToken(), "by the store");
    }
    return taken;
  }

  /** Inside Quorate the write and the check that the grant is held are one operation. */
  private static boolean writeInside(App app, Grant grant, FencedStore.Client store)
      throws InterruptedException {
    try {
      byte[] value = app.name().getBytes(StandardCharsets.UTF_8);
      app.client().multi(grant.guard(), Op.set(INVOICE, value));
      return true;
    } catch (GrantLostException e) {
      app.say("REFUSED", grant.fencingToken(), "by the guard");
    } catch (QuorateException e) {
      app.say("WRITE_FAILED", e);
    }
    // A careless application: it has something left to write, and writes it, whatever that meant.
    writeOutside(app, grant, store);
    return false;
  }
}
