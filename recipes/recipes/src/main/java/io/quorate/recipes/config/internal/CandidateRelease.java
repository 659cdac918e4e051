package io.quorate.recipes.config.internal;

import io.quorate.client.Znode;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.Attachments;
import io.quorate.recipes.internal.report.Reports;
import io.quorate.recipes.internal.report.Topics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The part of a rollout that one client sees.
 *
 * @param order the order at the first value
 * @param stat the stat of that order
 * @param changes the znodes with the new data, by the path of their value
 * @param isComplete whether each order still has its data
 * @param isIntact whether it is complete, and nobody has written one of its values
 */
public record CandidateRelease(
    String id,
    Instruction order,
    ZnodeStat stat,
    Set<Long> chosen,
    SortedMap<String, Znode> changes,
    boolean isComplete,
    boolean isIntact) {

  /**
   * Returns the candidates by id and owner, so that a writer cannot join the rollout of another.
   *
   * @param znodes values and the entries about them
   */
  public static Map<String, CandidateRelease> allIn(
      Map<String, Znode> znodes, Set<String> ignored, RolloutZnodes places) {
    Map<String, SortedMap<String, Znode>> orders = new TreeMap<>();
    znodes.forEach(
        (path, znode) -> {
          if (path.endsWith(RolloutZnodes.ORDER)
              && Topics.CANDIDATES.has(path)
              && Attachments.isEntry(path)
              && !ignored.contains(path)) {
            String key = Attachments.nameOf(path) + znode.stat().ephemeralOwner();
            orders.computeIfAbsent(key, any -> new TreeMap<>()).put(path, znode);
          }
        });
    Map<String, CandidateRelease> all = new TreeMap<>();
    orders.forEach((key, own) -> of(own, znodes, places).ifPresent(found -> all.put(key, found)));
    return all;
  }

  private static Optional<CandidateRelease> of(
      SortedMap<String, Znode> orders, Map<String, Znode> znodes, RolloutZnodes places) {
    String name = Attachments.nameOf(orders.firstKey());
    String id = name.substring(0, name.length() - RolloutZnodes.ORDER.length());
    List<Instruction> decoded = new ArrayList<>();
    Set<Long> chosen = new HashSet<>();
    SortedMap<String, Znode> changes = new TreeMap<>();
    boolean isOverwritten = false;
    for (Map.Entry<String, Znode> entry : orders.entrySet()) {
      Instruction order =
          Reports.decode(Instruction.CODEC, Reports.dataOf(entry.getValue())).orElse(null);
      if (order == null) {
        return Optional.empty();
      }
      String path = places.relative(Attachments.subjectOf(entry.getKey()));
      decoded.add(order);
      chosen.addAll(order.chosen());
      Znode data = znodes.get(places.entry(path, id));
      if (data != null
          && data.stat().ephemeralOwner() == entry.getValue().stat().ephemeralOwner()) {
        changes.put(path, data);
      }
      isOverwritten |= Instruction.versionOf(znodes.get(path)) != order.base();
    }
    boolean isComplete = changes.size() == orders.size();
    ZnodeStat stat = orders.values().iterator().next().stat();
    return Optional.of(
        new CandidateRelease(
            id, decoded.get(0), stat, chosen, changes, isComplete, isComplete && !isOverwritten));
  }

  public long createdZxid() {
    return stat.czxid();
  }

  /** Returns whether both are about to be stored, and this one has asked first. */
  boolean precedes(CandidateRelease other) {
    return order.step() == Instruction.Step.DECIDE
        && other.order.step() == Instruction.Step.DECIDE
        && stat.mzxid() < other.stat.mzxid();
  }

  /** Returns the values as they would be after the release. */
  ConfigReader.Values over(ConfigReader.Values base) {
    Map<String, Znode> znodes = new HashMap<>(base.stored());
    changes.forEach((path, data) -> znodes.compute(path, (same, old) -> asValue(data)));
    return new ConfigReader.Values(
        base.zxid(), base.roots(), znodes, base.stored(), changes.keySet(), base.refused());
  }

  /** The version 1 distinguishes an empty text from a folder. */
  private static @Nullable Znode asValue(Znode entry) {
    byte[] data = Reports.dataOf(entry);
    long zxid = entry.stat().czxid();
    long millis = entry.stat().ctimeMillis();
    return data == null
        ? null
        : new Znode(
            data,
            new ZnodeStat(zxid, zxid, zxid, millis, millis, 1, 0, 0, 0, data.length, 0),
            entry.zxid());
  }
}
