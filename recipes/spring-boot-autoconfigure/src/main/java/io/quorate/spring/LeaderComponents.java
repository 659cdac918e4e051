package io.quorate.spring;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.Lifecycle;
import org.springframework.context.SmartLifecycle;

/** The components of {@link Leadership#runs}. Thread-safe. */
final class LeaderComponents {
  private static final Logger LOG = LoggerFactory.getLogger(Leadership.class);

  private final String election;
  private final List<Supplier<? extends @Nullable Lifecycle>> suppliers =
      new CopyOnWriteArrayList<>();
  private volatile List<Lifecycle> components = List.of();

  /** Guarded by this. */
  private boolean isLeading;

  LeaderComponents(String election) {
    this.election = election;
  }

  void add(Supplier<? extends @Nullable Lifecycle> supplier) {
    suppliers.add(supplier);
  }

  void resolve() {
    components = suppliers.stream().map(supplier -> checked(supplier.get())).toList();
  }

  private Lifecycle checked(@Nullable Lifecycle component) {
    if (component == null) {
      throw new IllegalStateException(
          "Expected a component for the leader of " + election + ", found null.");
    }
    if (component instanceof SmartLifecycle smart && smart.isAutoStartup()) {
      throw new IllegalStateException(
          "%s would run in every process, and not only on the leader of %s. Set its autoStartup to false."
              .formatted(component, election));
    }
    return component;
  }

  synchronized void start() {
    isLeading = true;
    components.forEach(Lifecycle::start);
  }

  synchronized void stop() {
    isLeading = false;
    stopUnlessLeading();
  }

  /** A failure must not keep the other components running beside the next leader. */
  synchronized void stopUnlessLeading() {
    for (Lifecycle component : components) {
      try {
        if (!isLeading && component.isRunning()) {
          component.stop();
        }
      } catch (RuntimeException e) {
        LOG.error(
            "{} cannot stop, although this process does not lead {}.", component, election, e);
      }
    }
  }
}
