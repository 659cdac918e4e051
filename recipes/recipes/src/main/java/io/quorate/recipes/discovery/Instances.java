package io.quorate.recipes.discovery;

import io.quorate.data.ZnodeStat;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** An immutable snapshot of the instances of a service. All lists are in the order of the ids. */
public final class Instances {
  /**
   * An instance, with the facts that an operator needs.
   *
   * @param instance the instance as callers use it, with its override applied
   * @param stat the stat of its znode. A missing instance has been so since the creation of that
   *     znode, and is forgotten at its expiry
   * @param registration tells this run of the instance from others with the same id
   * @param process the name of the client that has registered it; empty for other libraries
   * @param missing whether its session has expired, so that it may or may not be running
   * @param override null unless an operator has changed its traffic
   * @param sinceMillis when the instance last changed its state or went missing, in milliseconds
   *     since 1970
   */
  public record Entry(
      Instance instance,
      ZnodeStat stat,
      String registration,
      String process,
      boolean missing,
      @Nullable TrafficOverride override,
      long sinceMillis) {}

  private final List<Entry> entries;
  private final List<Instance> list;
  private final List<String> invalid;
  private final long zxid;

  /**
   * Creates a snapshot, for example for a test.
   *
   * @param entries see {@link #entries}
   * @param invalid see {@link #invalid}
   * @param zxid see {@link #zxid}
   */
  public Instances(List<Entry> entries, List<String> invalid, long zxid) {
    this.entries = List.copyOf(entries);
    this.list = instancesOf(where(entries, entry -> !entry.missing()));
    this.invalid = List.copyOf(invalid);
    this.zxid = zxid;
  }

  /** {@return the registered instances, including those that take no requests} */
  public List<Instance> list() {
    return list;
  }

  /**
   * {@return the instances whose sessions have expired lately} They have crashed, or lost contact.
   */
  public List<Instance> missing() {
    return instancesOf(where(entries, Entry::missing));
  }

  /** {@return the registered and the missing instances, with their details} */
  public List<Entry> entries() {
    return entries;
  }

  /**
   * {@return the ids of the registered znodes that do not contain a valid instance} If such a znode
   * has changed to a newer version, the other lists still have its last readable state.
   */
  public List<String> invalid() {
    return invalid;
  }

  /** {@return the id of the last transaction that this snapshot includes} */
  public long zxid() {
    return zxid;
  }

  /**
   * {@return the registered instance with an id; empty if there is none}
   *
   * @param id the id of the instance
   */
  public Optional<Instance> find(String id) {
    return list.stream().filter(instance -> instance.id().equals(id)).findFirst();
  }

  /**
   * {@return a snapshot with only some of the instances}
   *
   * @param condition chooses the instances
   */
  public Instances only(Predicate<? super Instance> condition) {
    return new Instances(where(entries, entry -> condition.test(entry.instance())), invalid, zxid);
  }

  /**
   * {@return the instances that should get requests now} None of them is draining or {@link
   * Health#DOWN}. Of the others, the list includes:
   *
   * <ol>
   *   <li>the {@link #missing} ones only while fewer than half are registered,
   *   <li>those with weight 0 only if there is no other,
   *   <li>the {@link Health#DEGRADED} ones only while fewer than half are {@link Health#UP}.
   * </ol>
   *
   * <p>One half is also the default of Envoy's panic threshold.
   */
  public List<Instance> preferred() {
    return instancesOf(fittest(trusted(entries)));
  }

  /** Applies the first rule of {@link #preferred}. */
  static List<Entry> trusted(List<Entry> all) {
    List<Entry> available = where(all, entry -> entry.instance().isAvailable());
    return unlessTooFew(available, entry -> !entry.missing());
  }

  /** Applies the other rules of {@link #preferred}. */
  static List<Entry> fittest(List<Entry> trusted) {
    List<Entry> weighted = where(trusted, entry -> entry.instance().weight() > 0);
    return unlessTooFew(
        weighted.isEmpty() ? trusted : weighted, entry -> entry.instance().health() == Health.UP);
  }

  private static List<Entry> unlessTooFew(List<Entry> all, Predicate<Entry> isGood) {
    List<Entry> good = where(all, isGood);
    return 2 * good.size() < all.size() ? all : good;
  }

  private static List<Entry> where(List<Entry> all, Predicate<Entry> condition) {
    return all.stream().filter(condition).toList();
  }

  private static List<Instance> instancesOf(List<Entry> entries) {
    return entries.stream().map(Entry::instance).toList();
  }

  @Override
  public String toString() {
    return "Instances" + list;
  }
}
