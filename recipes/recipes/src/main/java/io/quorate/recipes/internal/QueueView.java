package io.quorate.recipes.internal;

import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.recipes.Contender;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A queue of ephemeral sequential znodes, as one request sees it.
 *
 * @param contenders in the order in which they came, which is the order of their numbers and not of
 *     their names
 * @param index of the own request; -1 if it is not there
 * @param others names of other znodes in the directory, in name order
 * @param directory the queue's own znode, if the request stores something there
 * @param atOneZxid whether the names and the directory are from the same state
 */
public record QueueView(
    List<Contender> contenders,
    int index,
    List<String> others,
    @Nullable Znode directory,
    boolean atOneZxid) {
  public QueueView {
    contenders = List.copyOf(contenders);
    others = List.copyOf(others);
  }

  /**
   * Puts names in order.
   *
   * @param ownName the own request; empty for none
   * @param labelOf returns what a name has before its number, or null if it is no contender
   */
  public static QueueView of(
      List<String> names, String ownName, Function<String, @Nullable String> labelOf) {
    List<Contender> contenders = new ArrayList<>();
    List<String> others = new ArrayList<>();
    for (String name : names) {
      String label = labelOf.apply(name);
      Integer number = label == null ? null : SequentialNames.number(label, name);
      if (label == null || number == null) {
        others.add(name);
      } else {
        contenders.add(new Contender(name, label, number));
      }
    }
    // The numbers may have wrapped around. All of them are within half of the circle, so their
    // distance from any one of them gives the order.
    if (!contenders.isEmpty()) {
      int origin = contenders.get(0).number();
      contenders.sort(Comparator.comparingInt(each -> each.number() - origin));
    }
    int index = contenders.size() - 1;
    while (index >= 0 && !contenders.get(index).name().equals(ownName)) {
      index--;
    }
    return new QueueView(contenders, index, others, null, false);
  }

  /** Reads the queue in a directory. A directory that does not exist is an empty queue. */
  public static CompletableFuture<QueueView> read(
      QuorateClient client,
      String directory,
      String ownName,
      Function<String, @Nullable String> labelOf) {
    return Futures.names(client.childrenAsync(directory))
        .thenApply(names -> of(names, ownName, labelOf));
  }

  /**
   * Returns whether a contender may be behind the own one. One that came between the two reads is
   * not among the names, and may have seen an older state of the directory.
   */
  boolean mayBeFollowed() {
    return index < contenders.size() - 1 || !atOneZxid;
  }

  QueueView with(@Nullable Znode read, boolean together) {
    return new QueueView(contenders, index, others, read, together);
  }

  /** Returns a function that gives the first of {@code labels} with which a name begins. */
  public static Function<String, @Nullable String> labels(String... labels) {
    List<String> all = List.of(labels);
    return name -> all.stream().filter(name::startsWith).findFirst().orElse(null);
  }

  public Contender own() {
    return contenders.get(index);
  }

  /** Returns the contender directly before the own one, or null. */
  public @Nullable Contender previous() {
    return index <= 0 ? null : contenders.get(index - 1);
  }

  /** Returns the nearest matching contender before the own one, or null. */
  public @Nullable Contender previous(Predicate<Contender> matches) {
    for (int i = index - 1; i >= 0; i--) {
      if (matches.test(contenders.get(i))) {
        return contenders.get(i);
      }
    }
    return null;
  }
}
