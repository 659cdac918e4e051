package io.quorate.recipes.config.internal.reader;

import io.quorate.client.Znode;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.Attachments;
import io.quorate.recipes.UnreadableRecordException;
import io.quorate.recipes.config.internal.format.ConfigZnodes;
import io.quorate.recipes.config.internal.format.Documents;
import io.quorate.recipes.config.internal.protocol.Order;
import io.quorate.recipes.config.internal.protocol.Places;
import io.quorate.recipes.internal.report.Reports;
import io.quorate.recipes.internal.report.Topics;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The part of a rollout that one client sees.
 *
 * @param order the order at the first value
 * @param stat the stat of that order
 * @param named the sessions that any of its orders lists
 * @param indexes the position of each changed value in the release, by its path
 * @param changes the znodes with the new data, by the path of their value
 * @param isComplete whether each order still has its data
 * @param isIntact whether it is complete, and nobody has written one of its values
 */
record ConfigCandidate(
    String id,
    Order order,
    ZnodeStat stat,
    Set<Long> named,
    Map<String, Integer> indexes,
    SortedMap<String, Znode> changes,
    boolean isComplete,
    boolean isIntact) {

  /**
   * Returns the candidates by id and owner, so that a writer cannot join the rollout of another.
   *
   * @param znodes values and the entries about them
   * @param unreadable gets the problem of each rollout whose order cannot be read
   */
  static Map<String, ConfigCandidate> allIn(
      Map<String, Znode> znodes,
      Set<String> ignored,
      Places places,
      Consumer<UnreadableRecordException> unreadable) {
    Map<String, SortedMap<String, Znode>> orders = new TreeMap<>();
    znodes.forEach(
        (path, znode) -> {
          if (path.endsWith(Places.ORDER)
              && Topics.CANDIDATES.has(path)
              && Attachments.isEntry(path)
              && !ignored.contains(path)) {
            String key = Attachments.nameOf(path) + znode.stat().ephemeralOwner();
            orders.computeIfAbsent(key, any -> new TreeMap<>()).put(path, znode);
          }
        });
    Map<String, ConfigCandidate> all = new TreeMap<>();
    orders.forEach(
        (key, own) -> {
          try {
            all.put(key, of(own, znodes, places));
          } catch (UnreadableRecordException e) {
            unreadable.accept(e);
          }
        });
    return all;
  }

  private static ConfigCandidate of(
      SortedMap<String, Znode> orders, Map<String, Znode> znodes, Places places) {
    String id = Places.idOf(orders.firstKey());
    List<Order> decoded = new ArrayList<>();
    Set<Long> named = new HashSet<>();
    Map<String, Integer> indexes = new HashMap<>();
    SortedMap<String, Znode> changes = new TreeMap<>();
    boolean isOverwritten = false;
    for (Map.Entry<String, Znode> entry : orders.entrySet()) {
      String path = places.relative(Attachments.subjectOf(entry.getKey()));
      Order order = Order.CODEC.decode(path, Reports.dataOf(entry.getValue()));
      decoded.add(order);
      named.addAll(order.audience().sessions());
      indexes.put(path, order.index());
      Znode data = znodes.get(places.entry(path, id));
      if (data != null
          && data.stat().ephemeralOwner() == entry.getValue().stat().ephemeralOwner()) {
        changes.put(path, data);
      }
      isOverwritten |= Order.versionOf(znodes.get(path)) != order.base();
    }
    boolean isComplete = changes.size() == orders.size();
    ZnodeStat stat = orders.values().iterator().next().stat();
    return new ConfigCandidate(
        id,
        decoded.get(0),
        stat,
        named,
        indexes,
        changes,
        isComplete,
        isComplete && !isOverwritten);
  }

  String key() {
    return id + Places.ORDER + stat.ephemeralOwner();
  }

  long createdZxid() {
    return stat.czxid();
  }

  /** Returns whether both are about to be stored, and this one has asked first. */
  boolean precedes(ConfigCandidate other) {
    return order.step() == Order.Step.DECIDE
        && other.order.step() == Order.Step.DECIDE
        && stat.mzxid() < other.stat.mzxid();
  }

  /** Returns the values as they would be after the release. */
  Values over(Values base) {
    Map<String, Znode> znodes = new HashMap<>(base.stored());
    changes.forEach((path, data) -> znodes.compute(path, (same, old) -> asValue(data)));
    return new Values(
        base.zxid(),
        base.roots(),
        znodes,
        base.stored(),
        changes.keySet(),
        base.refused(),
        base.origin());
  }

  /** Returns whether the stored values have all its changes. */
  boolean isIn(Values values) {
    return changes.entrySet().stream()
        .allMatch(
            it ->
                Arrays.equals(
                    Reports.dataOf(it.getValue()),
                    Documents.dataOf(values.stored().get(it.getKey()))));
  }

  private static @Nullable Znode asValue(Znode entry) {
    byte[] data = Reports.dataOf(entry);
    return data == null
        ? null
        : ConfigZnodes.unstored(data, entry.stat().czxid(), entry.stat().ctimeMillis());
  }
}
