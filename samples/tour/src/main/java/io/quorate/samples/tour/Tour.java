package io.quorate.samples.tour;

import io.quorate.samples.tour.app.Mistake;
import io.quorate.server.cli.launcher.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Plays the acts, one after the other, and says whether all of it held. */
final class Tour {
  static final List<Act> ACTS =
      List.of(
          new Act(
              "lock",
              LockAct::play,
              Count.GRANTS,
              Count.EXPIRIES,
              Count.LOSSES,
              Count.STALE_TRIED,
              Count.STALE_REFUSED),
          new Act("leader", LeaderAct::play, Count.GRANTS, Count.EXPIRIES, Count.LOSSES),
          new Act("config", ConfigAct::play),
          new Act("rollout", RolloutAct::play),
          new Act("discovery", DiscoveryAct::play, Count.EXPIRIES),
          new Act("membership", MembershipAct::play, Count.EXPIRIES));

  private final Options options;
  private final Narrator narrator;

  /**
   * What the user asked for.
   *
   * @param directory where data and logs go, in a directory of this tour's own
   * @param keep whether the servers stay at the end
   */
  record Options(Path directory, List<Act> acts, Set<Mistake> mistakes, boolean keep) {}

  Tour(Options options, Narrator narrator) {
    this.options = options;
    this.narrator = narrator;
  }

  /** Whether all of it held. */
  boolean run() throws IOException, InterruptedException {
    try (Ports ports = Ports.claim()) {
      Path directory = options.directory().resolve("ensemble-" + ports.first());
      Directories.delete(directory);
      Files.createDirectories(directory);
      narrator.say("starting three servers and the applications");
      Stage stage = new Stage(directory, ports, options.mistakes(), narrator);
      for (Act act : options.acts()) {
        stage.begin(act);
        act.script().play(stage);
        stage.end();
      }
      narrator.begin("end");
      narrator.say(
          "servers %s; all three in the same state",
          stage.await("three servers", stage.servers()::agreement));
      boolean passed = judge(stage);
      if (options.keep()) {
        narrator.begin("next");
        narrator.say("the servers still run at %s", stage.servers().connectString());
        narrator.say("Ctrl-C ends the servers");
        Thread.currentThread().join();
      }
      return passed;
    } catch (TourFailure e) {
      narrator.begin("FAIL");
      narrator.say("%s", String.valueOf(e.getMessage()));
      return false;
    }
  }

  private boolean judge(Stage stage) {
    Set<Count> wanted = EnumSet.noneOf(Count.class);
    options.acts().forEach(act -> wanted.addAll(act.counts()));
    List<String> counts = new ArrayList<>();
    List<String> wrong = new ArrayList<>();
    stage.found().forEach(mistake -> wrong.add("check " + mistake + " failed"));
    for (Count count : wanted) {
      long found = stage.count(count);
      counts.add(count.text() + " " + found);
      if (found == 0) {
        wrong.add(count.text() + " 0: what did not happen was not shown to be survived");
      }
    }
    narrator.begin(wrong.isEmpty() ? "PASS" : "FAIL");
    narrator.say("%d of %d acts in %.0f s", options.acts().size(), ACTS.size(), narrator.seconds());
    if (!counts.isEmpty()) {
      narrator.say("%s", String.join(", ", counts));
    }
    wrong.forEach(each -> narrator.say("%s", each));
    return wrong.isEmpty();
  }
}
