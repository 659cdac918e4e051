package io.quorate.grpc;

import io.grpc.ClientStreamTracer;
import io.grpc.ConnectivityState;
import io.grpc.ConnectivityStateInfo;
import io.grpc.LoadBalancer;
import io.grpc.LoadBalancerProvider;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import io.quorate.recipes.discovery.Discovery;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.internal.Pick;
import java.net.HttpURLConnection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The load balancing policy {@code quorate}. gRPC connects, reconnects and retries. The {@link
 * Discovery} chooses among the connected instances, and hears how each call ends.
 *
 * <p>Confined to the synchronization context of the channel, except for the picker.
 */
final class DiscoveryBalancer extends LoadBalancer {
  static final class Provider extends LoadBalancerProvider {
    @Override
    public boolean isAvailable() {
      return true;
    }

    @Override
    public int getPriority() {
      return 5; // gRPC's default
    }

    @Override
    public String getPolicyName() {
      return "quorate";
    }

    @Override
    public LoadBalancer newLoadBalancer(Helper helper) {
      return new DiscoveryBalancer(helper);
    }
  }

  /** How long calls wait for a connection although a reserve is ready. */
  private static final long PATIENCE_MILLIS = 2_000;

  private final Helper helper;
  private final Map<Resolver.Backend, Connection> connections = new HashMap<>();

  private DiscoveryBalancer(Helper helper) {
    this.helper = helper;
  }

  @Override
  public Status acceptResolvedAddresses(ResolvedAddresses addresses) {
    Resolver.Resolution resolution = addresses.getAttributes().get(Resolver.RESOLUTION);
    if (resolution == null) {
      Status error =
          Status.UNAVAILABLE.withDescription(
              "The load balancing policy 'quorate' needs a target such as quorate:///pay.");
      handleNameResolutionError(error);
      return error;
    }
    resolution.onAccepted().run();
    keepOnly(resolution.backends());
    for (Resolver.Backend backend : resolution.backends()) {
      connections.computeIfAbsent(backend, key -> new Connection(resolution.target(), backend));
    }
    publish(resolution.target());
    return Status.OK;
  }

  /** A subchannel that is shut down still finishes its open calls. */
  private void keepOnly(Set<Resolver.Backend> backends) {
    connections.forEach(
        (backend, connection) -> {
          if (!backends.contains(backend)) {
            connection.stopTimer();
            connection.subchannel.shutdown();
          }
        });
    connections.keySet().retainAll(backends);
  }

  private void publish(SharedDiscovery target) {
    Picker picker = new Picker(target);
    helper.updateBalancingState(picker.state(), picker);
  }

  @Override
  public void handleNameResolutionError(Status error) {
    helper.updateBalancingState(
        ConnectivityState.TRANSIENT_FAILURE, new FixedResultPicker(PickResult.withError(error)));
  }

  @Override
  public void shutdown() {
    keepOnly(Set.of());
  }

  private final class Connection {
    private final SharedDiscovery target;
    private final Resolver.Backend backend;
    private final Subchannel subchannel;
    private boolean isReady;
    private boolean isOverdue;
    private SynchronizationContext.@Nullable ScheduledHandle timer;

    /** Stays during further attempts, so that calls do not wait for a dead instance. */
    private @Nullable Status failure;

    Connection(SharedDiscovery target, Resolver.Backend backend) {
      this.target = target;
      this.backend = backend;
      this.subchannel =
          helper.createSubchannel(
              CreateSubchannelArgs.newBuilder().setAddresses(backend.address()).build());
      subchannel.start(this::onState);
      subchannel.requestConnection();
    }

    /** A frozen process accepts the connection, and gRPC has no timeout for its first answer. */
    private void startTimer() {
      timer =
          helper
              .getSynchronizationContext()
              .schedule(
                  () -> {
                    isOverdue = true;
                    publish(target);
                  },
                  PATIENCE_MILLIS,
                  TimeUnit.MILLISECONDS,
                  helper.getScheduledExecutorService());
    }

    private void stopTimer() {
      if (timer != null) {
        timer.cancel();
      }
    }

    private void report(Consumer<Pick> outcome) {
      try (Pick pick = target.balancer().track(backend.id()).orElse(null)) {
        Optional.ofNullable(pick).ifPresent(outcome);
      }
    }

    private void onState(ConnectivityStateInfo info) {
      if (!equals(connections.get(backend))) {
        return;
      }
      isReady = info.getState() == ConnectivityState.READY;
      stopTimer();
      isOverdue = false;
      if (info.getState() == ConnectivityState.CONNECTING) {
        startTimer();
      } else if (info.getState() == ConnectivityState.IDLE) {
        subchannel.requestConnection();
      } else if (info.getState() == ConnectivityState.TRANSIENT_FAILURE) {
        failure = info.getStatus();
        report(Pick::failed);
        helper.refreshNameResolution();
      } else if (isReady && failure != null) {
        failure = null;
        report(Pick::succeeded); // The new connection ends the rest.
      }
      publish(target);
    }
  }

  /** Uses a copy of the states of the connections, by the ids of their instances. */
  private final class Picker extends SubchannelPicker {
    private final SharedDiscovery target;
    private final Map<String, Subchannel> ready = new HashMap<>();
    private final Set<String> notReady = new HashSet<>();
    private final Set<String> connecting = new HashSet<>();
    private final Set<String> awaited = new HashSet<>();
    private final Status failure;

    Picker(SharedDiscovery target) {
      this.target = target;
      Status last = Status.UNAVAILABLE;
      for (Connection connection : connections.values()) {
        String id = connection.backend.id();
        if (connection.isReady) {
          ready.put(id, connection.subchannel);
          continue;
        }
        notReady.add(id);
        if (connection.failure == null) {
          connecting.add(id);
          if (!connection.isOverdue) {
            awaited.add(id);
          }
        } else {
          last = connection.failure;
        }
      }
      this.failure =
          last.augmentDescription(
              "No instance of "
                  + target.discovery().path()
                  + " matches the target and takes calls.");
    }

    ConnectivityState state() {
      if (!ready.isEmpty()) {
        return ConnectivityState.READY;
      }
      return connecting.isEmpty()
          ? ConnectivityState.TRANSIENT_FAILURE
          : ConnectivityState.CONNECTING;
    }

    @Override
    public PickResult pickSubchannel(PickSubchannelArgs call) {
      String id = target.balancer().choose(notReady).map(Instance::id).orElse(null);
      if (id == null) {
        return connecting.isEmpty() ? PickResult.withError(failure) : PickResult.withNoResult();
      }
      Subchannel subchannel = ready.get(id);
      if (subchannel == null) { // The discovery is ahead of this picker.
        helper.getSynchronizationContext().execute(helper::refreshNameResolution);
        return PickResult.withNoResult();
      }
      return isBetterOneConnecting(id)
          ? PickResult.withNoResult()
          : PickResult.withSubchannel(subchannel, new Tracking(target, id));
    }

    /** A reserve, such as an instance with weight 0, must not get calls by connecting first. */
    private boolean isBetterOneConnecting(String id) {
      if (awaited.isEmpty()) {
        return false;
      }
      List<String> usable = target.balancer().usable().stream().map(Instance::id).toList();
      return !usable.contains(id) && usable.stream().anyMatch(awaited::contains);
    }
  }

  /** Opens the pick only with the stream, because gRPC can discard a choice without notice. */
  private static final class Tracking extends ClientStreamTracer.Factory {
    private final SharedDiscovery target;
    private final String id;

    Tracking(SharedDiscovery target, String id) {
      this.target = target;
      this.id = id;
    }

    @Override
    public ClientStreamTracer newClientStreamTracer(
        ClientStreamTracer.StreamInfo info, Metadata headers) {
      Optional<Pick> pick = target.balancer().track(id);
      return new ClientStreamTracer() {
        private volatile boolean isAnswered;

        @Override
        public void inboundTrailers(Metadata trailers) {
          isAnswered = true;
        }

        @Override
        public void inboundMessage(int number) {
          if (number == 0) {
            pick.ifPresent(Pick::succeeded);
          }
        }

        @Override
        public void streamClosed(Status status) {
          pick.ifPresent(open -> close(open, status.getCode(), isAnswered));
        }
      };
    }

    private static void close(Pick pick, Status.Code code, boolean isAnswered) {
      if (code == Status.Code.UNAVAILABLE) {
        pick.answered(HttpURLConnection.HTTP_UNAVAILABLE);
      } else if (code == Status.Code.DEADLINE_EXCEEDED) {
        pick.answered(HttpURLConnection.HTTP_GATEWAY_TIMEOUT);
      } else if (isAnswered || code == Status.Code.OK) {
        pick.succeeded();
      }
      pick.close();
    }
  }
}
