package io.quorate.recipes.internal.follow;

import io.quorate.client.ConnectionState;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import java.time.Duration;

/**
 * Tells how old a cached value can be: the time since the last proof that no change was missed.
 *
 * <p>A read proves this for the time at which it was sent. While the same session lives, so does
 * each contact with the ensemble, because all earlier events have arrived. In a silent partition
 * the age therefore grows at once, before the client notices the partition. When a connection ends,
 * its last contact is noted. This proof stays valid after the session ends.
 *
 * <p>Thread-safe.
 */
public final class Staleness {
  /**
   * One proof.
   *
   * @param sessionId whose contacts prove as well; 0 for none
   */
  private record Proof(long nanos, long sessionId) {}

  private final QuorateClient client;
  private Subscription states = () -> {};

  /** Guarded by this. */
  private Proof proof;

  public Staleness(QuorateClient client) {
    this.client = client;
    this.proof = new Proof(client.spi().nanoTime(), 0);
  }

  private synchronized void onState(ConnectionState state) {
    if (state == ConnectionState.SUSPENDED && proof.sessionId() != 0) {
      proof = new Proof(newestNanos(), proof.sessionId());
    }
  }

  public synchronized void start() {
    states = client.onStateChange(this::onState);
  }

  public synchronized void close() {
    states.close();
  }

  /**
   * Notes that a read was answered just now, and that nothing has changed since.
   *
   * @param sentNanos when the read was sent, on the client's clock
   */
  public synchronized void confirmed(long sentNanos) {
    proof = new Proof(sentNanos, client.sessionId());
  }

  /** Notes that everything was read, but a later change is not read yet. */
  public synchronized void wasCurrentAt(long sentNanos) {
    proof = new Proof(Math.max(proof.nanos(), sentNanos), 0);
  }

  /** Notes that changes may have been missed. */
  public synchronized void doubtful() {
    proof = new Proof(newestNanos(), 0);
  }

  /** Returns the time since the last proof, or since the start if there was none. */
  public synchronized Duration age() {
    return Duration.ofNanos(Math.max(0, client.spi().nanoTime() - newestNanos()));
  }

  private long newestNanos() {
    long contactNanos = client.spi().lastContactNanos();
    // The session is compared afterwards: the contact may have been one of the next session.
    return proof.sessionId() != 0 && client.sessionId() == proof.sessionId()
        ? Math.max(proof.nanos(), contactNanos)
        : proof.nanos();
  }
}
