package io.quorate.server.http;

import io.quorate.client.Op;
import io.quorate.client.OperationException;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateClientBuilder;
import io.quorate.client.QuorateException;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.discovery.internal.InstanceLimits;
import io.quorate.recipes.discovery.internal.InstancePayload;
import io.quorate.recipes.discovery.internal.ServiceZnodes;
import io.quorate.recipes.discovery.internal.Workers;
import io.quorate.server.NodeReader;
import io.quorate.server.QuorateServer;
import io.quorate.server.statemachine.StateView;
import io.quorate.server.tree.FoundZnode;
import io.quorate.server.tree.ZnodeCursor;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Retires each missing instance whose address another registration has, so that its callers do not
 * reach a stranger. The leader does this for all services and environments, because one tenant may
 * not change the instances of another. One thread calls {@link #retire}.
 */
final class ReusedAddresses {
  static final Duration INTERVAL = Duration.ofMillis(500);

  private static final Logger LOG = LoggerFactory.getLogger(ReusedAddresses.class);

  /** Keeps the search of a large tree below two percent of a processor. */
  private static final int PAUSE_FACTOR = 50;

  private static final int PAGE = 1_000;

  /** A registered or missing instance. */
  private record Listed(String path, long czxid, String service, String id, String address) {
    boolean isWorkerBeside(Listed other) {
      return service.equals(other.service) && id.equals(other.id);
    }
  }

  private final QuorateServer server;
  private final Supplier<QuorateClientBuilder> clients;
  private long searchedZxid = -1;
  private long nextNanos = System.nanoTime();

  /**
   * @param clients have the identity of the server
   */
  ReusedAddresses(QuorateServer server, Supplier<QuorateClientBuilder> clients) {
    this.server = server;
    this.clients = clients;
  }

  void retire() {
    if (!server.status().leads() || !server.serves() || System.nanoTime() - nextNanos < 0) {
      return;
    }
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long startNanos = threads.getCurrentThreadCpuTime();
    try {
      delete(search());
    } catch (TimeoutException | QuorateException e) {
      searchedZxid = -1;
      LOG.debug("The search for reused addresses will be repeated.", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    nextNanos = System.nanoTime() + PAUSE_FACTOR * (threads.getCurrentThreadCpuTime() - startNanos);
  }

  private List<Listed> search() throws TimeoutException {
    Optional<StateView> view =
        NodeReader.read(
            server,
            node ->
                node.view().hasState() ? Optional.of(node.view().state().view()) : Optional.empty(),
            late -> late.ifPresent(StateView::close));
    if (view.isEmpty()) {
      return List.of();
    }
    try (StateView state = view.get()) {
      if (state.zxid() == searchedZxid) {
        return List.of();
      }
      List<Listed> reused = reusedIn(state);
      searchedZxid = state.zxid();
      return reused;
    }
  }

  private static List<Listed> reusedIn(StateView state) throws TimeoutException {
    List<Listed> missing = new ArrayList<>();
    Set<String> roots = new HashSet<>();
    ZnodeCursor cursor = state.tree().cursor();
    for (boolean more = cursor.next(); more; ) {
      requireValid(state);
      String path = cursor.path();
      FoundZnode znode = cursor.znode();
      if (path.endsWith("/" + ZnodePath.MISSING) && path.lastIndexOf('/') > 0) {
        missing.addAll(instancesIn(state, path, ZnodePath.parent(path)));
        roots.add(ZnodePath.parent(ZnodePath.parent(path)));
      } else if (path.endsWith(ServiceZnodes.ROOT)) {
        roots.add(path);
      }
      boolean descends = znode.descendants() > znode.childCount() && !ZnodePath.isHidden(path);
      more = descends ? cursor.next() : cursor.skipSubtree();
    }

    Map<String, List<Listed>> suspects =
        missing.stream().collect(Collectors.groupingBy(Listed::address));
    Set<Listed> reused = new LinkedHashSet<>();
    for (String root : missing.isEmpty() ? Set.<String>of() : roots) {
      for (String service : childrenOf(state, root)) {
        for (Listed present : instancesIn(state, service, service)) {
          suspects.getOrDefault(present.address(), List.of()).stream()
              .filter(it -> !it.isWorkerBeside(present))
              .forEach(reused::add);
        }
      }
    }
    return List.copyOf(reused);
  }

  /**
   * Only a session shows that a process has its address now, so persistent instances do not count.
   */
  private static List<Listed> instancesIn(StateView state, String folder, String service)
      throws TimeoutException {
    List<Listed> found = new ArrayList<>();
    for (String path : childrenOf(state, folder)) {
      requireValid(state);
      FoundZnode znode = Objects.requireNonNull(state.tree().at(path));
      if ((znode.owner() != 0 || !folder.equals(service))
          && znode.stat().dataLength() <= InstancePayload.BYTES_MAX
          && InstanceLimits.isListed(ZnodePath.name(path))) {
        String id = Workers.idOf(ZnodePath.name(path));
        ServiceZnodes.read(znode.data().data())
            .map(it -> it.instance().host().toLowerCase(Locale.ROOT) + ":" + it.instance().port())
            .ifPresent(it -> found.add(new Listed(path, znode.stat().czxid(), service, id, it)));
      }
    }
    return found;
  }

  private static List<String> childrenOf(StateView state, String path) throws TimeoutException {
    FoundZnode parent = state.tree().at(path);
    List<String> paths = new ArrayList<>();
    String after = "";
    for (boolean more = parent != null; more; ) {
      requireValid(state);
      OpResult.ChildNames page = Objects.requireNonNull(parent).children(after, PAGE);
      for (String name : page.names()) {
        paths.add(ZnodePath.child(path, name));
        after = name;
      }
      more = page.more();
    }
    return paths;
  }

  private static void requireValid(StateView state) throws TimeoutException {
    if (state.pin().isRevoked()) {
      throw new TimeoutException("The data has changed too much during the search.");
    }
  }

  private void delete(List<Listed> reused) throws InterruptedException {
    if (reused.isEmpty()) {
      return;
    }
    try (QuorateClient client = clients.get().clientName("server " + server.id()).build()) {
      for (Listed it : reused) {
        try {
          client.multi(Op.checkCzxid(it.path(), it.czxid()), Op.delete(it.path()));
          LOG.info("Retired {}, because another instance has its address.", it.path());
        } catch (OperationException e) {
          LOG.debug("{} was not retired.", it.path(), e);
        }
      }
    }
  }
}
