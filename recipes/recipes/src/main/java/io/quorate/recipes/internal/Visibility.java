package io.quorate.recipes.internal;

import io.quorate.recipes.Contender;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * How a request looks to the other libraries in its queue, and which requests it waits for.
 *
 * @param isCurrent whether it is a request of Quorate with at least one alias. Such a request waits
 *     for every other one
 * @param looksLike its own type, and the types that its name and its aliases imitate
 */
public record Visibility(RequestType type, boolean isCurrent, Set<RequestType> looksLike) {
  /** go-zookeeper 1.0.3 cannot parse the names of these types. */
  private static final Set<RequestType> BREAK_GO =
      Set.of(
          RequestType.READER, RequestType.WRITER, RequestType.ELECTION, RequestType.CURATOR_LATCH);

  /**
   * Describes a request.
   *
   * @param exists whether the queue has a znode with a given name
   */
  public static Visibility of(Contender request, Predicate<String> exists) {
    RequestType type = RequestType.of(request.label());
    Set<RequestType> looksLike = EnumSet.of(type);
    if (!type.isOurs() || type == RequestType.LOCK) {
      looksLike.add(RequestType.byMarker(request.label()));
    }
    boolean isCurrent = false;
    for (String alias : RequestNames.aliasesOf(request.name())) {
      if (exists.test(alias)) {
        looksLike.add(RequestType.byMarker(String.valueOf(SequentialNames.prefix(alias))));
        isCurrent = true;
      }
    }
    return new Visibility(type, isCurrent, looksLike);
  }

  /** Returns whether this request waits while {@code earlier} is before it. */
  public boolean waitsFor(Visibility earlier) {
    return isCurrent
        ? !(type.reads() && earlier.type.reads())
        : !Collections.disjoint(type.awaited(), earlier.looksLike);
  }

  /** Returns a warning for each of the requests in one queue that is unsafe beside the others. */
  public static Map<Visibility, String> warnings(Collection<Visibility> queue) {
    Set<Visibility> distinct = new LinkedHashSet<>(queue);
    Map<Visibility, String> warnings = new LinkedHashMap<>();
    for (Visibility request : distinct) {
      distinct.stream()
          .filter(other -> !other.equals(request))
          .map(request::warningBeside)
          .filter(warning -> !warning.isEmpty())
          .findFirst()
          .ifPresent(warning -> warnings.put(request, warning));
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
    if (type == RequestType.KAZOO_READER && other.isCurrent) {
      return ("In version 2.8, %s also waits for later requests, so it can deadlock with %s. Use"
              + " kazoo's Lock on this path.")
          .formatted(type.description(), otherName);
    }
    if (waitsFor(other)
        || (type.reads() && other.type.reads())
        || other.type == RequestType.UNKNOWN) {
      return "";
    }
    String risk = "%s does not wait for %s, so both can hold this path at the same time. ";
    if (type.isOurs()) {
      return risk.formatted("An earlier build of " + type.description(), otherName)
          + "Upgrade its client.";
    }
    return ("With its defaults, " + risk).formatted(type.description(), otherName)
        + (other.type.isOurs() && !other.isCurrent
            ? "Upgrade the client of Quorate."
            : "Use separate paths, or recipes that exclude each other.");
  }
}
