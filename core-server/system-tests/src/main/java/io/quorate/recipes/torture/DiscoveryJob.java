package io.quorate.recipes.torture;

import io.quorate.recipes.discovery.Discovery;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Registration;
import io.quorate.recipes.discovery.Strategy;
import io.quorate.recipes.history.Entry;
import io.quorate.recipes.history.Kind;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/**
 * Registers one instance, updates it now and then, and discovers the instances of the other
 * clients.
 */
final class DiscoveryJob implements Job {
  static final String SERVICE = "torture";

  private final ClientContext context;
  private final SplittableRandom dice;
  private final Registration registration;
  private final Discovery discovery;
  private final Loop loop;

  DiscoveryJob(ClientContext context) {
    this.context = context;
    this.dice = context.dice("discovery");
    Instance self = Instance.at("127.0.0.1", port(context.incarnation())).id(context.id());
    this.registration = context.recipes().register(SERVICE, self).start();
    this.discovery = context.recipes().discover(SERVICE).strategy(Strategy.roundRobin()).start();
    this.loop = new Loop(context, "discovery", this::step);
  }

  /** Distinguishes the incarnations of a client, which all have the same id. */
  static int port(int incarnation) {
    return 1000 + incarnation;
  }

  static String text(String id, int port) {
    return id + ":" + port;
  }

  private void step() throws InterruptedException {
    context.spend(dice.nextInt(1000));
    int weight = 1 + dice.nextInt(9);
    context.client().join(registration.updateAsync(instance -> instance.weight(weight)));
  }

  @Override
  public void settle() throws InterruptedException {
    loop.stop();
  }

  @Override
  public List<Entry> report() {
    String known =
        discovery.instances().list().stream()
            .map(instance -> text(instance.id(), instance.port()))
            .sorted()
            .collect(Collectors.joining(" "));
    return List.of(context.entry(Kind.FOUND, SERVICE, 0, known));
  }
}
