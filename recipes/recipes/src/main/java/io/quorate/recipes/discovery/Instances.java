package io.quorate.recipes.discovery;

import java.util.List;
import java.util.Optional;

/**
 * The instances of a service as they were together at one zxid.
 *
 * @param list in order of the ids, with those that take no requests
 */
public record Instances(List<Instance> list, long zxid) {

  public Instances {
    list = List.copyOf(list);
  }

  public Optional<Instance> find(String id) {
    return list.stream().filter(instance -> instance.id().equals(id)).findFirst();
  }

  /** Returns those that take requests. */
  public List<Instance> available() {
    return list.stream().filter(Instance::isAvailable).toList();
  }
}
