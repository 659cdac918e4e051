package io.quorate.samples.tour;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** What was said by the processes, in the order in which it was heard. Any thread. */
final class Transcript {
  private final List<Line> lines = new ArrayList<>();
  private int beginOfAct;

  /** One line: who, a word in capitals, and what belongs to it. */
  record Line(String who, String what, List<String> words, long nanos) {
    String word(int index) {
      return words.get(index);
    }

    long number(int index) {
      return Long.parseLong(words.get(index));
    }
  }

  synchronized void add(String who, String text) {
    List<String> words = List.of(text.split(" "));
    lines.add(new Line(who, words.get(0), words.subList(1, words.size()), System.nanoTime()));
    notifyAll();
  }

  synchronized void beginAct() {
    beginOfAct = lines.size();
  }

  /** Of this act. */
  synchronized List<Line> heard(String what) {
    return select(lines.subList(beginOfAct, lines.size()), what);
  }

  /** Of the whole tour. */
  synchronized List<Line> all(String what) {
    return select(lines, what);
  }

  /** Of the whole tour, by one process. */
  synchronized List<Line> allFrom(String who, String... whats) {
    List<String> wanted = List.of(whats);
    return lines.stream()
        .filter(line -> line.who().equals(who) && wanted.contains(line.what()))
        .toList();
  }

  private static List<Line> select(List<Line> from, String what) {
    return from.stream().filter(line -> line.what().equals(what)).toList();
  }

  /** Returns when something is said, or that time has passed. */
  synchronized void awaitNews(Duration atMost) throws InterruptedException {
    int seen = lines.size();
    long endNanos = System.nanoTime() + atMost.toNanos();
    long leftMillis = atMost.toMillis();
    while (lines.size() == seen && leftMillis > 0) {
      wait(leftMillis);
      leftMillis = (endNanos - System.nanoTime()) / 1_000_000;
    }
  }
}
