package io.quorate.samples.tour.app;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What the parts of one process share: a client, a voice, and orders.
 *
 * <p>Orders are {@code PLAY act}, {@code STOP}, {@code HOLD} (stay in the middle of the work),
 * {@code GO}, and for the {@link Attending} {@code LEAVE}, {@code JOIN} and {@code WHO}. What
 * happens is said on standard output, one line each.
 */
final class App {
  /** Longer than the tour waits for anything: on a busy machine it begins before the servers. */
  private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(4);

  private final String name;
  private final QuorateClient client;
  private final Attending membership;
  private final int storePort;
  private final List<String> mistakes;
  private volatile boolean holding;
  private @Nullable Thread player;

  App(String name, String servers, Duration sessionTimeout, int storePort, String mistakes) {
    this.name = name;
    this.storePort = storePort;
    this.mistakes = Arrays.asList(mistakes.split(","));
    this.client =
        QuorateClient.builder(servers)
            .clientName(name)
            .sessionTimeout(sessionTimeout)
            .requestTimeout(REQUEST_TIMEOUT)
            .build();
    this.membership = new Attending(client, System.out::println, makes(Mistake.WATCH));
    membership.join(name);
  }

  String name() {
    return name;
  }

  QuorateClient client() {
    return client;
  }

  Quorate recipes() {
    return Quorate.on(client);
  }

  int storePort() {
    return storePort;
  }

  boolean makes(Mistake mistake) {
    return mistakes.contains(mistake.name());
  }

  boolean isHolding() {
    return holding;
  }

  /** One line, such as {@code GRANT 4294967304 2637}. */
  void say(String what, Object... words) {
    System.out.println(
        what + Arrays.stream(words).map(word -> " " + word).collect(Collectors.joining()));
  }

  /** Work that takes so long. */
  void work(Duration time) throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep(time.toMillis());
  }

  /** For parts that only listen. */
  void awaitStop() throws InterruptedException {
    Thread.currentThread().join();
  }

  void obey(String order) throws InterruptedException {
    String[] words = order.split(" ", 2);
    switch (words[0]) {
      case "PLAY" -> begin(words[1], part(words[1]));
      case "STOP" -> stop();
      case "HOLD" -> holding = true;
      case "GO" -> holding = false;
      case "LEAVE" -> membership.leave();
      case "JOIN" -> membership.join(name);
      case "WHO" -> membership.tell();
      default -> throw new IllegalArgumentException("unknown order " + order);
    }
  }

  private static Part part(String act) {
    return switch (act) {
      case "lock" -> new Invoicing();
      case "leader" -> new Reporting();
      case "config" -> new Configuring();
      case "rollout" -> Pool::play;
      case "discovery" -> new PayService();
      default -> throw new IllegalArgumentException("no part in act " + act);
    };
  }

  private void begin(String act, Part part) {
    holding = false;
    Thread thread = new Thread(() -> play(part), act);
    thread.setDaemon(true);
    thread.start();
    player = thread;
  }

  private void play(Part part) {
    try {
      part.play(this);
    } catch (InterruptedException e) {
      // That is how a part is stopped.
      say("STOPPED");
    } catch (QuorateException e) {
      say("FAILED", e);
    }
  }

  private void stop() {
    if (player != null) {
      player.interrupt();
      player = null;
    } else {
      say("STOPPED");
    }
  }
}
