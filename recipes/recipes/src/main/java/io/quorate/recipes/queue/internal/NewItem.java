package io.quorate.recipes.queue.internal;

import io.quorate.recipes.internal.Numbers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * An item to put. The constructor refuses what no queue can store.
 *
 * @param delay counts from the put, by the servers' clock
 * @param notBefore the earliest time; {@link Instant#EPOCH} for none
 * @param isIdGenerated whether the id cannot have a duplicate, so that the queue need not remember
 *     it
 */
public record NewItem(
    byte[] payload,
    int priority,
    Duration delay,
    Instant notBefore,
    @Nullable String id,
    @Nullable String key,
    boolean isIdGenerated) {
  /** Leaves room in the largest request and answer for the names, the id and the key. */
  public static final int PAYLOAD_BYTES_MAX = 1_000_000;

  public static final int TEXT_CHARS_MAX = 256;

  /** An empty item with the default options. */
  public static final NewItem USUAL =
      new NewItem(
          new byte[0], Ticket.USUAL_PRIORITY, Duration.ZERO, Instant.EPOCH, null, null, false);

  private static final int DELAY_DAYS_MAX = 3_650;
  private static final long TIME_SECONDS_MAX = 7_258_118_400L;

  public NewItem {
    if (payload.length > PAYLOAD_BYTES_MAX) {
      throw new IllegalArgumentException(
          "An item can have at most %d bytes, but this one has %d. Store the data elsewhere, and put a reference to it."
              .formatted(PAYLOAD_BYTES_MAX, payload.length));
    }
    Numbers.inRange("The priority", priority, 0, Ticket.PRIORITY_MAX);
    if (Numbers.notNegative("The delay", delay).toDays() > DELAY_DAYS_MAX) {
      throw new IllegalArgumentException("The delay can be at most 10 years, found " + delay + ".");
    }
    if (notBefore.getEpochSecond() >= TIME_SECONDS_MAX) {
      throw new IllegalArgumentException("The time must be before 2200, found " + notBefore + ".");
    }
    notBefore = notBefore.isBefore(Instant.EPOCH) ? Instant.EPOCH : notBefore;
    requireText("id", id);
    requireText("key", key);
  }

  private static void requireText(String what, @Nullable String text) {
    if (text == null) {
      return;
    }
    if (text.isEmpty() || text.length() > TEXT_CHARS_MAX) {
      throw new IllegalArgumentException(
          "The %s of an item must have 1 to %d characters, found %d."
              .formatted(what, TEXT_CHARS_MAX, text.length()));
    }
    if (!StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
      throw new IllegalArgumentException("The " + what + " of an item has an unpaired surrogate.");
    }
  }

  public NewItem withPayload(byte[] value) {
    return new NewItem(value, priority, delay, notBefore, id, key, isIdGenerated);
  }

  public NewItem withPriority(int value) {
    return new NewItem(payload, value, delay, notBefore, id, key, isIdGenerated);
  }

  public NewItem withDelay(Duration value) {
    return new NewItem(payload, priority, value, notBefore, id, key, isIdGenerated);
  }

  public NewItem withTime(Instant value) {
    return new NewItem(payload, priority, delay, value, id, key, isIdGenerated);
  }

  public NewItem withId(@Nullable String value) {
    return new NewItem(payload, priority, delay, notBefore, value, key, false);
  }

  /** Gives an item without an id a random one, for a caller that cannot wait for its serial. */
  public NewItem withSomeId(LongSupplier random) {
    if (id != null) {
      return this;
    }
    HexFormat hex = HexFormat.of();
    String generated = hex.toHexDigits(random.getAsLong()) + hex.toHexDigits(random.getAsLong());
    return new NewItem(payload, priority, delay, notBefore, generated, key, true);
  }

  public NewItem withKey(@Nullable String value) {
    return new NewItem(payload, priority, delay, notBefore, id, value, isIdGenerated);
  }
}
