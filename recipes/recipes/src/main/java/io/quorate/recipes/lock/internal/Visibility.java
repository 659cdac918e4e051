package io.quorate.recipes.lock.internal;

import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * How a request looks to the other libraries in its queue.
 *
 * @param looksLike its own type, and the types that its name and its aliases imitate
 */
record Visibility(RequestType type, Set<RequestType> looksLike) {
  /** go-zookeeper 1.0.3 cannot parse the names of these types. */
  private static final Set<RequestType> BREAK_GO =
      Set.of(
          RequestType.READER, RequestType.WRITER, RequestType.ELECTION, RequestType.CURATOR_LATCH);

  /**
   * Describes a request.
   *
   * @param exists whether the queue has a znode with a given name
   */
  static Visibility of(QueueEntry entry, Predicate<String> exists) {
    RequestType type = entry.type();
    Set<RequestType> looksLike = EnumSet.of(type);
    if (!type.isOurs() || type == RequestType.LOCK) {
      looksLike.add(RequestType.byMarker(entry.label()));
    }
    for (String alias : RequestNames.aliasesOf(entry.name())) {
      if (exists.test(alias)) {
        looksLike.add(RequestType.byMarker(String.valueOf(SequentialNames.prefix(alias))));
      }
    }
    return new Visibility(type, looksLike);
  }

  /** Returns whether a later request of another library waits for this one. */
  boolean isAwaitedBy(RequestType later) {
    return !Collections.disjoint(later.awaited(), looksLike);
  }

  /** Returns a warning for each type of request in one queue that is unsafe beside the others. */
  static Map<RequestType, String> warnings(Collection<Visibility> queue) {
    Set<Visibility> distinct = new LinkedHashSet<>(queue);
    Map<RequestType, String> warnings = new LinkedHashMap<>();
    for (Visibility request : distinct) {
      distinct.stream()
          .filter(other -> !other.equals(request))
          .map(request::warningBeside)
          .filter(warning -> !warning.isEmpty())
          .findFirst()
          .ifPresent(warning -> warnings.put(request.type, warning));
    }
    return warnings;
  }

  private String warningBeside(Visibility other) {
    String otherName = other.type.description();
    if (type == RequestType.UNKNOWN) {
      return ("A sequential znode of an unknown library is in the queue. Quorate waits for it, but"
              + " it may not wait for %s. Use separate paths.")
          .formatted(otherName);
    }
    if (type == RequestType.GO_LOCK && !Collections.disjoint(BREAK_GO, other.looksLike)) {
      return ("Since version 1.0.3, %s fails beside %s, and its znode blocks the queue until its"
              + " session ends. Use a plain lock on this path.")
          .formatted(type.description(), otherName);
    }
    if (type == RequestType.KAZOO_READER && other.type.isOurs()) {
      return ("In version 2.8, %s also waits for later requests, so it can deadlock with %s. Use"
              + " kazoo's Lock on this path.")
          .formatted(type.description(), otherName);
    }
    if (other.isAwaitedBy(type)
        || (type.reads() && other.type.reads())
        || other.type == RequestType.UNKNOWN) {
      return "";
    }
    return ("With its defaults, %s does not wait for %s, so both can hold this path at the same"
            + " time. Use separate paths, or recipes that exclude each other.")
        .formatted(type.description(), otherName);
  }
}
