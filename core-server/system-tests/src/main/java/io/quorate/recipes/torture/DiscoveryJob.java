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

/** Registers one instance, which changes what it says now and then, and knows those of others. */
final class DiscoveryJob implements Job {
  static final String SERVICE = "torture";

  private final ClientLife life;
  private final SplittableRandom dice;
  private final Registration registration;
  private final Discovery discovery;
  private final Loop loop;

  DiscoveryJob(ClientLife life) {
    this.life = life;
    this.dice = life.dice("discovery");
    Instance self = Instance.at("127.0.0.1", port(life.life())).id(life.id());
    this.registration = life.recipes().register(SERVICE, self).start();
    this.discovery = life.recipes().discover(SERVICE).strategy(Strategy.roundRobin()).start();
    this.loop = new Loop(life, "discovery", this::step);
  }

  /** Tells the lives of a client apart, which all have one id. */
  static int port(int life) {
    return 1000 + life;
  }

  static String text(String id, int port) {
    return id + ":" + port;
  }

  private void step() throws InterruptedException {
    life.spend(dice.nextInt(1000));
    int weight = 1 + dice.nextInt(9);
    life.client().join(registration.updateAsync(instance -> instance.weight(weight)));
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
    return List.of(life.entry(Kind.FOUND, SERVICE, 0, known));
  }
}
