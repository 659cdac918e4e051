package io.quorate.server.sim;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Explores all executions of an {@link ExploredEnsemble} within given limits. It tries every move
 * in every quiescent state. It combines each move with a crash or an isolation at every point, and
 * with every possible result of a power failure.
 *
 * <p>The search is breadth-first. States that differ only in the names of servers and entries are
 * searched once.
 */
final class Explorer {
  /**
   * With more unsynced changes than this, the search lets only prefixes survive instead of every
   * subset.
   */
  private static final int SUBSET_CHANGES_MAX = 3;

  private static final int PREFIX_CHANGES_MAX = 6;

  /**
   * The remaining budget of a path.
   *
   * @param hangs how often a disk may hang
   * @param wipes how many disks may be lost
   */
  record Limits(int writes, int crashes, int partitions, int hangs, int wipes) {
    boolean isExceeded() {
      return writes < 0 || crashes < 0 || partitions < 0 || hangs < 0 || wipes < 0;
    }

    /** Whether these limits allow everything that the others allow. */
    boolean covers(Limits others) {
      return !new Limits(
              writes - others.writes,
              crashes - others.crashes,
              partitions - others.partitions,
              hangs - others.hangs,
              wipes - others.wipes)
          .isExceeded();
    }

    Limits after(Transition move) {
      Transition.Blow blow = move.blow();
      boolean cut = blow != null && blow.unsynced() == null;
      return new Limits(
          writes - (move.kind() == Transition.Kind.WRITE ? 1 : 0),
          crashes - (blow == null ? 0 : blow.deaths()),
          partitions - (cut || move.kind() == Transition.Kind.ISOLATE ? 1 : 0),
          hangs - (move.kind() == Transition.Kind.HANG ? 1 : 0),
          wipes - (move.kind() == Transition.Kind.START_EMPTY ? 1 : 0));
    }
  }

  /** A quiescent state, identified by the path that leads to it. */
  private record Node(List<Transition> path, Limits left, List<Transition> next) {}

  /** A path that violates a rule. */
  record Finding(List<Transition> path, Violation violation) {
    @Override
    public String toString() {
      StringBuilder text = new StringBuilder();
      text.append(violation.rule()).append(" at n").append(violation.node()).append(": ");
      text.append(violation.getMessage()).append("\n  found");
      path.forEach(move -> text.append("\n  ").append(move));
      return text.toString();
    }
  }

  private final boolean disksFirst;
  private final long endNanos;
  private final Consumer<Explorer> progress;

  /** The remaining budgets with which each state has been reached. */
  private final Map<String, List<Limits>> seen = new HashMap<>();

  private final ArrayDeque<Node> frontier = new ArrayDeque<>();
  private @Nullable Finding finding;
  private int states;
  private long runs;
  private int depth;
  private boolean complete = true;

  /**
   * @param endNanos the deadline of the search, by {@link System#nanoTime}
   * @param progress called after each searched state
   */
  Explorer(boolean disksFirst, long endNanos, Consumer<Explorer> progress) {
    this.disksFirst = disksFirst;
    this.endNanos = endNanos;
    this.progress = progress;
  }

  int states() {
    return states;
  }

  /** The number of paths that were run, each starting at the founding. */
  long runs() {
    return runs;
  }

  /** The number of moves since the founding. */
  int depth() {
    return depth;
  }

  int waiting() {
    return frontier.size();
  }

  /** Whether all states within the limits have been searched. */
  boolean isComplete() {
    return complete;
  }

  /** Returns the first path that violates a rule, or null. */
  @Nullable Finding search(Limits limits) {
    run(new Node(List.of(), limits, List.of()), null);
    while (!frontier.isEmpty() && finding == null) {
      Node node = frontier.removeFirst();
      depth = node.path().size();
      for (Transition move : node.next()) {
        boolean possible = !node.left().after(move).isExceeded();
        if (possible && finding == null && System.nanoTime() <= endNanos) {
          tryAll(node, move);
        }
      }
      if (System.nanoTime() > endNanos) {
        complete = false;
        return finding;
      }
      progress.accept(this);
    }
    return finding;
  }

  /** Tries the move without a fault, and then with each fault that can interrupt it. */
  private void tryAll(Node node, Transition move) {
    ExploredEnsemble.Course plain = run(node, move);
    if (plain == null) {
      return;
    }
    boolean mayDie = node.left().crashes() > 0;
    for (int id = 1; id <= ExploredEnsemble.SERVERS && finding == null; id++) {
      int effects = move.kind() == Transition.Kind.WAIT ? 1 : plain.effects()[id];
      for (int i = 0; i < effects; i++) {
        if (mayDie) {
          die(node, move, id, Transition.Point.EFFECT, i);
        }
        if (node.left().partitions() > 0 && plain.isolated() == 0) {
          run(node, move.with(new Transition.Blow(id, Transition.Point.EFFECT, i, 0, null)));
        }
      }
      for (int i = 0; mayDie && i < plain.diskOperations()[id]; i++) {
        die(node, move, id, Transition.Point.DISK_OPERATION, i);
      }
    }
  }

  /**
   * Crashes the server alone, with every possible result of a power failure. Then crashes it
   * together with each other server, losing either all unsynced data or none.
   */
  private void die(Node node, Transition move, int id, Transition.Point point, int number) {
    for (int with = 0; with <= ExploredEnsemble.SERVERS; with++) {
      Transition.Blow blow = new Transition.Blow(id, point, number, with, new UnsyncedData("0"));
      if (with == id || blow.deaths() > node.left().crashes()) {
        continue;
      }
      ExploredEnsemble.Course course = run(node, move.with(blow));
      if (course == null) {
        return;
      }
      int changes = course.unsyncedChanges()[id];
      for (String word : with == 0 ? policies(changes) : List.of("1")) {
        run(node, move.with(blow.leaving(word)));
      }
    }
  }

  /** Returns all policies except {@code 0}. */
  private static List<String> policies(int changes) {
    List<String> words = new ArrayList<>();
    if (changes <= SUBSET_CHANGES_MAX) {
      for (int subset = 1; subset < 1 << changes; subset++) {
        String word = Integer.toBinaryString(subset);
        words.add("0".repeat(changes - word.length()) + word);
      }
      return words;
    }
    words.add("1");
    for (int kept = 1; kept < Math.min(changes, PREFIX_CHANGES_MAX); kept++) {
      words.add("1".repeat(kept) + "0");
    }
    return words;
  }

  /** Runs the path. Returns null if it violates a rule or if its fault was never triggered. */
  private ExploredEnsemble.@Nullable Course run(Node node, @Nullable Transition move) {
    if (finding != null) {
      return null;
    }
    runs++;
    ExploredEnsemble ensemble = new ExploredEnsemble(disksFirst);
    List<Transition> path = new ArrayList<>(node.path());
    if (move != null) {
      path.add(move);
    }
    try {
      ensemble.found();
      path.forEach(ensemble::play);
      ExploredEnsemble.Course course = ensemble.course();
      if (move != null && move.blow() != null && !course.struck()) {
        return null;
      }
      Limits left = move == null ? node.left() : node.left().after(move);
      CanonicalState canonical = new CanonicalState(ensemble);
      if (!left.isExceeded() && isNew(canonical.text(), left)) {
        frontier.add(new Node(path, left, canonical.moves()));
        ensemble.heal();
      }
      return course;
    } catch (Violation e) {
      finding = new Finding(path, e);
      return null;
    }
  }

  private boolean isNew(String canonical, Limits left) {
    List<Limits> known = seen.computeIfAbsent(canonical, key -> new ArrayList<>());
    if (known.stream().anyMatch(each -> each.covers(left))) {
      return false;
    }
    known.add(left);
    states++;
    return true;
  }
}
