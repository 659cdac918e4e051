package io.quorate.recipes.discovery.internal;

import io.quorate.client.ChildrenData;
import io.quorate.client.MultiResult;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.CodecException;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.internal.async.Futures;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The rules for processes that register the same id and address, such as workers behind one port.
 *
 * <p>A process takes the znode {@code ID} if that is free, and otherwise {@code ID@worker-TOKEN}.
 * {@link Roster} combines these znodes into one instance.
 */
public final class Workers {
  /** One read finds so many workers of an instance. */
  static final int READ_MAX = 64;

  private static final String MARK = "@worker-";

  /**
   * Where a process registers.
   *
   * @param registration that of the instance which the process joins; null if it is the first
   * @param isTaken whether the path is that of a znode which no worker can join
   */
  public record Place(String path, @Nullable String registration, boolean isTaken) {}

  private Workers() {}

  /** Returns the id of the instance to which a znode belongs. */
  public static String idOf(String name) {
    int mark = name.indexOf(MARK);
    return mark > 0 && mark + MARK.length() < name.length() ? name.substring(0, mark) : name;
  }

  /** Returns the beginning of the names of the further workers. */
  static String prefixOf(String id) {
    return id + MARK;
  }

  /**
   * Returns the id of a new instance.
   *
   * @throws IllegalArgumentException if readers would not list an instance under this id
   */
  public static String validId(String id) {
    if (InstanceLimits.validName(id, "id of an instance").contains(MARK)) {
      throw new IllegalArgumentException(
          "Expected the id of an instance without '%s', found '%s'.".formatted(MARK, id));
    }
    return id;
  }

  /**
   * Returns whether an instance has further workers. Otherwise a process can try the plain id at
   * once, and needs {@link #place} only if that is taken. A failed read finds none, because the
   * next write reports the reason.
   */
  public static CompletableFuture<Boolean> hasFurther(
      QuorateClient client, String service, String id) {
    String prefix = prefixOf(id);
    return client
        .childrenPageAsync(service, prefix, 1)
        .handle(
            (page, failure) ->
                failure == null
                    && !page.names().isEmpty()
                    && page.names().get(0).startsWith(prefix));
  }

  /**
   * Finds the place of a process. If another address has the id, that place is taken.
   *
   * @param token distinguishes the process from the other workers
   */
  public static CompletableFuture<Place> place(
      QuorateClient client, String service, Instance instance, String token) {
    String first = ZnodePath.child(service, instance.id());
    return read(client, service, instance.id(), 1)
        .thenApply(
            found -> {
              // The znode with the plain id comes first.
              Map.Entry<String, Znode> known = found.entrySet().stream().findFirst().orElse(null);
              if (known == null) {
                return new Place(first, null, false);
              }
              Znode other = known.getValue();
              if (other.stat().ephemeralOwner() == 0 || !isAt(instance, other)) {
                return new Place(known.getKey(), null, true);
              }
              boolean isFree =
                  !found.containsKey(first) || InstancePayload.isOf(token, other.data());
              return new Place(
                  isFree ? first : first + MARK + token,
                  InstancePayload.read(instance.id(), other.data()).registration(),
                  false);
            });
  }

  private static boolean isAt(Instance instance, Znode znode) {
    try {
      Instance found = InstancePayload.decode(instance.id(), znode.data());
      return found.host().equals(instance.host()) && found.port() == instance.port();
    } catch (CodecException e) {
      return false;
    }
  }

  /**
   * Deletes the znodes that crashed workers have left. Otherwise the instance would be missing
   * after its last worker has left. Never fails, because these znodes also end by themselves.
   */
  public static CompletableFuture<?> forgetMissing(
      QuorateClient client, String service, Instance instance) {
    return read(client, ZnodePath.child(service, ZnodePath.MISSING), instance.id(), READ_MAX)
        .thenCompose(
            found ->
                Futures.all(
                    found.entrySet().stream()
                        .filter(it -> isAt(instance, it.getValue()))
                        .map(it -> delete(client, it.getKey(), it.getValue()))
                        .toList()))
        .handle((done, failure) -> done);
  }

  private static CompletableFuture<MultiResult> delete(
      QuorateClient client, String path, Znode found) {
    return client.multiAsync(Op.checkCzxid(path, found.stat().czxid()), Op.delete(path));
  }

  /**
   * Returns the znodes of an instance by their paths, in name order. A failed read finds nothing,
   * because the next write reports the reason.
   *
   * @param further the largest number of further workers
   */
  private static CompletableFuture<Map<String, Znode>> read(
      QuorateClient client, String folder, String id, int further) {
    String first = ZnodePath.child(folder, id);
    CompletableFuture<Optional<Znode>> plain =
        client.getAsync(first).handle((znode, failure) -> Optional.ofNullable(znode));
    return client
        .childrenDataAsync(folder, prefixOf(id), further)
        .exceptionally(failure -> new ChildrenData(List.of(), false))
        .thenCombine(
            plain,
            (page, znode) -> {
              Map<String, Znode> found = new TreeMap<>();
              znode.ifPresent(it -> found.put(first, it));
              for (ChildrenData.Child child : page.children()) {
                Znode worker = child.znode();
                if (worker != null && child.name().startsWith(prefixOf(id))) {
                  found.put(ZnodePath.child(folder, child.name()), worker);
                }
              }
              return found;
            });
  }
}
