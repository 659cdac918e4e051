package io.quorate.recipes.lock.internal;

import static io.quorate.recipes.LockRequest.QUORATE;

import java.util.EnumSet;
import java.util.Set;

/** The recipe that made a request, as far as its {@linkplain RequestNames name} shows it. */
public enum RequestType {
  LOCK(QUORATE, "lock"),
  READER(QUORATE, "read lock"),
  WRITER(QUORATE, "write lock"),
  ELECTION(QUORATE, "election"),
  PERMITS(QUORATE, "semaphore"),
  CURATOR_MUTEX("Curator", "InterProcessMutex or LeaderSelector"),
  CURATOR_READER("Curator", "read lock"),
  CURATOR_WRITER("Curator", "write lock"),
  CURATOR_LATCH("Curator", "LeaderLatch"),
  KAZOO_LOCK("kazoo", "Lock, WriteLock or Election"),
  KAZOO_READER("kazoo", "ReadLock"),
  GO_LOCK("go-zookeeper", "Lock"),
  UNKNOWN("unknown", "request");

  /** The UUID of go-zookeeper has no dashes, unlike Curator's. */
  private static final int GO_LABEL_CHARS = "_c_-lock-".length() + 32;

  private final String library;
  private final String recipe;

  RequestType(String library, String recipe) {
    this.library = library;
    this.recipe = recipe;
  }

  /** Returns the type of a request with this label. */
  public static RequestType of(String label) {
    return switch (label) {
      case RequestNames.LOCK, RequestNames.CACHED_LOCK -> LOCK;
      case RequestNames.READ -> READER;
      case RequestNames.WRITE -> WRITER;
      case RequestNames.PARTICIPANT -> ELECTION;
      default -> {
        if (RequestNames.permitsOf(label) > 0) {
          yield PERMITS;
        } else if (RequestNames.isRanked(label)) {
          yield ELECTION;
        }
        RequestType marked = byMarker(label);
        if (marked != CURATOR_MUTEX) {
          yield marked;
        } else if (label.startsWith(RequestNames.PROTECTED)) {
          yield label.length() == GO_LABEL_CHARS ? GO_LOCK : CURATOR_MUTEX;
        }
        yield UNKNOWN;
      }
    };
  }

  /** Returns the foreign recipe that takes a znode with this label for one of its own requests. */
  static RequestType byMarker(String label) {
    if (label.endsWith(RequestNames.LOCK)) {
      return CURATOR_MUTEX;
    } else if (label.endsWith(RequestNames.KAZOO_LOCK)) {
      return KAZOO_LOCK;
    } else if (label.endsWith(RequestNames.KAZOO_READ)) {
      return KAZOO_READER;
    } else if (label.endsWith(RequestNames.CURATOR_WRITE)) {
      return CURATOR_WRITER;
    } else if (label.endsWith(RequestNames.CURATOR_READ)) {
      return CURATOR_READER;
    }
    return label.endsWith(RequestNames.CURATOR_LATCH) ? CURATOR_LATCH : UNKNOWN;
  }

  /** Returns whether a label has the name or the marker of a known recipe. */
  public static boolean isKnown(String label) {
    return of(label) != UNKNOWN || byMarker(label) != UNKNOWN;
  }

  /** Returns the value for {@link io.quorate.recipes.LockRequest#library}. */
  public String library() {
    return library;
  }

  /** Returns whether Quorate made the request. */
  public boolean isOurs() {
    return library.equals(QUORATE);
  }

  /** Returns whether it shares the lock with other readers. */
  public boolean reads() {
    return this == READER || this == CURATOR_READER || this == KAZOO_READER;
  }

  boolean canBecomeReader() {
    return this == WRITER || this == CURATOR_WRITER;
  }

  /** Returns whether it can be part of an election. Other libraries elect with their locks. */
  public boolean mayLead() {
    return isOurs() ? this == ELECTION : !reads() && this != CURATOR_WRITER;
  }

  /** Returns the types that a request of another library waits for with its defaults. */
  Set<RequestType> awaited() {
    return switch (this) {
      case CURATOR_MUTEX, CURATOR_LATCH -> EnumSet.of(this);
      case CURATOR_READER -> EnumSet.of(CURATOR_WRITER);
      case CURATOR_WRITER -> EnumSet.of(CURATOR_READER, CURATOR_WRITER);
      case KAZOO_LOCK -> EnumSet.of(KAZOO_LOCK, KAZOO_READER);
      case KAZOO_READER -> EnumSet.of(KAZOO_LOCK);
      default -> EnumSet.allOf(RequestType.class);
    };
  }

  /** Returns the name for a message, such as "kazoo's ReadLock". */
  String description() {
    return this == UNKNOWN ? "a request of an unknown library" : library + "'s " + recipe;
  }
}
