package io.quorate.recipes.discovery;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * A consistent snapshot of the instances of a service.
 *
 * @param list all instances in the order of their ids, including those that take no requests
 * @param zxid the id of the last transaction that this snapshot includes
 */
public record Instances(List<Instance> list, long zxid) {

  /**
   * Copies the list.
   *
   * @param list the instances in order of the ids
   * @param zxid the id of the last transaction that this snapshot includes
   */
  public Instances {
    list = List.copyOf(list);
  }

  /**
   * {@return the instance with an id; empty if there is none}
   *
   * @param id the id of the instance
   */
  public Optional<Instance> find(String id) {
    return list.stream().filter(instance -> instance.id().equals(id)).findFirst();
  }

  /** {@return the instances that take requests} */
  public List<Instance> available() {
    return list.stream().filter(Instance::isAvailable).toList();
  }

  /**
   * {@return the instances that should get requests now} These are the {@link #available} instances
   * that are {@link Health#UP}. If no instance is up, it returns the {@link Health#DEGRADED} ones.
   */
  public List<Instance> preferred() {
    return healthiest(available(), Function.identity());
  }

  static <T> List<T> healthiest(List<T> available, Function<T, Instance> instance) {
    List<T> up =
        available.stream().filter(each -> instance.apply(each).health() == Health.UP).toList();
    return up.isEmpty() ? available : up;
  }
}
