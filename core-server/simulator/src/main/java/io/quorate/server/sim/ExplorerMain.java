package io.quorate.server.sim;

import io.quorate.server.mutant.Mutant;
import java.io.IOException;
import java.util.List;
import java.util.Locale;

/**
 * The explorer's command.
 *
 * <pre>
 *   --minutes M       10 by default; may be a fraction
 *   --writes N        at most so many writes (3), deaths (2), isolations (1), hanging disks (1), lost
 *   --crashes N         disks (1)
 *   --partitions N
 *   --hangs N
 *   --wipes N
 *   --mutant M        with a deliberate mistake, see ServerMutant
 * </pre>
 *
 * Exit status 0 if nothing was found, 1 if something was, 2 for a wrong option.
 */
public final class ExplorerMain {
  private static final double PROGRESS_SECONDS = 5;

  private double minutes = 10;
  private int writes = 3;
  private int crashes = 2;
  private int partitions = 1;
  private int hangs = 1;
  private int wipes = 1;
  private String mutant = "";
  private long toldNanos = System.nanoTime();
  private long toldStates;

  private ExplorerMain() {}

  public static void main(String[] args) throws IOException, InterruptedException {
    ExplorerMain main = new ExplorerMain();
    int status;
    try {
      for (int i = 0; i + 1 < args.length; i += 2) {
        main.take(args[i], args[i + 1]);
      }
      boolean here = main.mutant.isEmpty() || main.mutant.equals(Mutant.ofThisJvm());
      status =
          here
              ? main.run() ? 0 : 1
              : ServerMutant.of(main.mutant).mutant().run(ExplorerMain.class, List.of(args));
    } catch (IllegalArgumentException e) {
      System.err.println(e.getMessage());
      status = 2;
    }
    System.exit(status);
  }

  private void take(String option, String value) {
    switch (option) {
      case "--minutes" -> minutes = Double.parseDouble(value);
      case "--writes" -> writes = Integer.parseInt(value);
      case "--crashes" -> crashes = Integer.parseInt(value);
      case "--partitions" -> partitions = Integer.parseInt(value);
      case "--hangs" -> hangs = Integer.parseInt(value);
      case "--wipes" -> wipes = Integer.parseInt(value);
      case "--mutant" -> mutant = value;
      default -> throw new IllegalArgumentException("unknown option " + option);
    }
  }

  /** Spends half of the time on each kind of schedule. Returns true if it found no violation. */
  private boolean run() {
    Explorer.Limits limits = new Explorer.Limits(writes, crashes, partitions, hangs, wipes);
    for (boolean disksFirst : new boolean[] {false, true}) {
      long began = System.nanoTime();
      long end = began + (long) (minutes * 30e9);
      toldStates = 0;
      Explorer explorer = new Explorer(disksFirst, end, this::progress);
      Explorer.Finding finding = explorer.search(limits);
      System.out.printf(
          Locale.ROOT,
          "%s: %d states, %d ways in %.1f s, %s%n",
          disksFirst ? "disks before messages" : "messages before disks",
          explorer.states(),
          explorer.runs(),
          (System.nanoTime() - began) / 1e9,
          finding != null
              ? "1 finding"
              : explorer.isComplete()
                  ? "all within " + limits
                  : "stopped at depth " + explorer.depth());
      if (finding != null) {
        System.out.println("FAIL " + finding);
        return false;
      }
    }
    return true;
  }

  private void progress(Explorer explorer) {
    double seconds = (System.nanoTime() - toldNanos) / 1e9;
    if (seconds > PROGRESS_SECONDS) {
      System.out.printf(
          Locale.ROOT,
          "%d states, %.1f states/s, depth %d, %d waiting, %d ways, no finding%n",
          explorer.states(),
          (explorer.states() - toldStates) / seconds,
          explorer.depth(),
          explorer.waiting(),
          explorer.runs());
      toldNanos = System.nanoTime();
      toldStates = explorer.states();
    }
  }
}
