package io.quorate.samples.tour;

import io.quorate.Quorate;
import io.quorate.client.QuorateClient;
import io.quorate.samples.tour.Transcript.Line;
import io.quorate.samples.tour.app.Attending;
import io.quorate.samples.tour.app.FencedStore;
import io.quorate.samples.tour.app.Mistake;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What the acts share: servers, application, an operator's client, and what was said and found. */
final class Stage {
  /** Who the tour's own client is in the transcript. */
  static final String TOUR = "tour";

  /** The shortest that servers with the usual election timeout grant. */
  private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(3);

  /** No act waits for the end of the tour's own session, so it can outlast a busy machine. */
  private static final Duration OWN_SESSION_TIMEOUT = Duration.ofSeconds(30);

  /** Much, for machines that are busy: whoever waits in vain has failed anyway. */
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final Narrator narrator;
  private final Set<Mistake> mistakes;
  private final Set<Mistake> found = EnumSet.noneOf(Mistake.class);
  private final Transcript transcript = new Transcript();
  private final Servers servers;
  private final FencedStore store;
  private final QuorateClient client;
  private final Apps apps;
  private final Attending membership;

  /** Starts everything; returns when the servers serve and the application has joined. */
  Stage(Path directory, Ports ports, Set<Mistake> mistakes, Narrator narrator)
      throws IOException, InterruptedException {
    this.narrator = narrator;
    this.mistakes = mistakes;
    servers = new Servers(directory, ports, SESSION_TIMEOUT);
    store = new FencedStore(!mistakes.contains(Mistake.FENCING));
    client =
        QuorateClient.builder(servers.connectString())
            .clientName(TOUR)
            .sessionTimeout(OWN_SESSION_TIMEOUT)
            .requestTimeout(TIMEOUT.multipliedBy(2))
            .build();
    apps =
        new Apps(
            directory,
            transcript,
            servers.connectString(),
            Long.toString(SESSION_TIMEOUT.toMillis()),
            Integer.toString(store.port()),
            mistakes.stream().map(Mistake::name).collect(Collectors.joining(",")));
    membership = new Attending(client, line -> transcript.add(TOUR, line), false);
    narrator.begin("start");
    say("servers %s; data in %s", await("three servers", servers::agreement), directory);
    until("the application", () -> membership.members().size() == apps.all().size());
    say("an application of three processes: A, B and C");
  }

  /** From now on this act is played. */
  void begin(Act act) {
    transcript.beginAct();
    narrator.begin(act.name());
  }

  /** Returns when no process has a part any more. */
  void end() throws InterruptedException {
    apps.tellAll("STOP");
    hear("STOPPED", apps.all().size());
  }

  Servers servers() {
    return servers;
  }

  Apps apps() {
    return apps;
  }

  FencedStore store() {
    return store;
  }

  /** The operator's, who is no part of the application. */
  QuorateClient client() {
    return client;
  }

  Quorate recipes() {
    return Quorate.on(client);
  }

  Attending membership() {
    return membership;
  }

  Transcript transcript() {
    return transcript;
  }

  boolean makes(Mistake mistake) {
    return mistakes.contains(mistake);
  }

  void say(String format, Object... arguments) {
    narrator.say(format, arguments);
  }

  // ---- waiting

  /**
   * Asks again and again, whenever somebody said something or a moment passed, until there is an
   * answer.
   *
   * @throws TourFailure if there is none in time, or a process ended that nobody killed
   */
  <T> T await(String what, Supplier<@Nullable T> question) throws InterruptedException {
    long endNanos = System.nanoTime() + TIMEOUT.toNanos();
    while (true) {
      T answer = question.get();
      if (answer != null) {
        return answer;
      }
      if (System.nanoTime() - endNanos > 0) {
        throw new TourFailure("waited " + TIMEOUT.toSeconds() + " s in vain for " + what);
      }
      requireNoFailure();
      transcript.awaitNews(POLL_INTERVAL);
    }
  }

  private void requireNoFailure() {
    servers.requireRunning();
    for (ChildProcess process : apps.all()) {
      if (process.endedByItself()) {
        throw new TourFailure(process.name() + " ended by itself; see its log");
      }
    }
    for (Line failure : transcript.all("FAILED")) {
      throw new TourFailure(failure.who() + " failed: " + String.join(" ", failure.words()));
    }
  }

  /** SIGKILL for the server that leads; returns its id. */
  int killLeader() throws InterruptedException {
    int leader = await("a leader", servers::leader);
    servers.kill(leader);
    return leader;
  }

  void until(String what, BooleanSupplier condition) throws InterruptedException {
    await(what, () -> condition.getAsBoolean() ? Boolean.TRUE : null);
  }

  /** The {@code number}-th line of this act with that word, from 1; waits for it. */
  Line hear(String what, int number) throws InterruptedException {
    return await(
        what + " for the " + number + ". time",
        () -> {
          List<Line> lines = transcript.heard(what);
          return lines.size() < number ? null : lines.get(number - 1);
        });
  }

  // ---- checks

  /** The check that must find that mistake. */
  void check(Mistake mistake, boolean good, String format, Object... arguments) {
    if (!good) {
      found.add(mistake);
      say("WRONG %s: %s", mistake, format.formatted(arguments));
    }
  }

  long count(Count what) {
    return what.of(transcript, store.staleTaken());
  }

  /** Checks that failed. */
  Set<Mistake> found() {
    return found;
  }
}
