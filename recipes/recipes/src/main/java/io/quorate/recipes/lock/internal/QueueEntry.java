package io.quorate.recipes.lock.internal;

import io.quorate.recipes.LockRequest;
import org.jspecify.annotations.Nullable;

/**
 * A request or a placeholder in a {@link LockQueue}, as the name of its znode describes it.
 *
 * @param label the part of the name before the number, without the prefix of a placeholder
 * @param number grows in the order of arrival, but continues at -2^31 after 2^31-1
 * @param placeholder null for a request
 */
public record QueueEntry(
    String name, String label, int number, RequestType type, @Nullable Placeholder placeholder) {

  /** Returns the entry with this name, or null for an alias and for a name without a number. */
  public static @Nullable QueueEntry parse(String name) {
    Placeholder placeholder = Placeholder.of(name);
    String rest = Placeholder.strip(name);
    String label = RequestNames.labelOf(rest);
    Integer number = label == null ? null : SequentialNames.number(label, rest);
    if (label == null || number == null || (placeholder != null && !placeholder.accepts(label))) {
      return null;
    }
    return new QueueEntry(name, label, number, RequestType.of(label), placeholder);
  }

  public boolean isRequest() {
    return placeholder == null;
  }

  /** Returns whether the name alone shows that the znode belongs to a queue. */
  public boolean isKnown() {
    return placeholder != null || RequestType.isKnown(label);
  }

  /** Returns the recipe that it belongs to. */
  public LockQueue.Kind kind() {
    return switch (type) {
      case READER, WRITER, CURATOR_READER, CURATOR_WRITER, KAZOO_READER ->
          LockQueue.Kind.READ_WRITE_LOCK;
      case ELECTION, CURATOR_LATCH -> LockQueue.Kind.ELECTION;
      case PERMITS -> LockQueue.Kind.SEMAPHORE;
      case LOCK, CURATOR_MUTEX, KAZOO_LOCK, GO_LOCK, UNKNOWN -> LockQueue.Kind.LOCK;
    };
  }

  /** Returns the permits of a semaphore that it asks for; 0 for other recipes. */
  int permits() {
    return RequestNames.permitsOf(label);
  }

  /** Returns "read", "write", a number of permits, or an empty text. */
  public String mode() {
    return switch (kind()) {
      case LOCK, ELECTION -> "";
      case READ_WRITE_LOCK -> type.reads() ? "read" : "write";
      case SEMAPHORE -> String.valueOf(permits());
    };
  }

  /** Returns the value for {@link LockRequest#kind}. */
  public String description() {
    return switch (kind()) {
      case LOCK -> "lock";
      case ELECTION -> LockRequest.LEADERSHIP;
      case READ_WRITE_LOCK -> mode();
      case SEMAPHORE -> permits() == 1 ? "1 permit" : mode() + " permits";
    };
  }
}
