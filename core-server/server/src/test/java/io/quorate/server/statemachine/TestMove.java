package io.quorate.server.statemachine;

import io.quorate.data.internal.WriteOp;
import io.quorate.data.internal.WriteOp.Move.Marker;
import io.quorate.data.internal.WriteOp.Move.Range;
import java.util.List;

/** Builds a move without the checks of the client. */
public final class TestMove {
  private final String from;
  private final String to;
  private int limit = 1;
  private List<Range> ranges = List.of(new Range("", ""));
  private boolean onlyDue;
  private int dropChars;
  private String prefix = "";
  private long dueAfterMillis = WriteOp.Move.KEEPS_TIME;
  private boolean withData;
  private Marker marker = Marker.NONE;
  private String markerPath = "";

  private TestMove(String from, String to) {
    this.from = from;
    this.to = to;
  }

  public static TestMove of(String from, String to) {
    return new TestMove(from, to);
  }

  public TestMove limit(int children) {
    limit = children;
    return this;
  }

  public TestMove ranges(Range... all) {
    ranges = List.of(all);
    return this;
  }

  public TestMove onlyDue() {
    onlyDue = true;
    return this;
  }

  public TestMove rename(int dropped, String start) {
    dropChars = dropped;
    prefix = start;
    return this;
  }

  public TestMove dueAfter(long millis) {
    dueAfterMillis = millis;
    return this;
  }

  public TestMove withData() {
    withData = true;
    return this;
  }

  public TestMove marker(Marker kind, String path) {
    marker = kind;
    markerPath = path;
    return this;
  }

  public WriteOp.Move build() {
    return new WriteOp.Move(
        from,
        to,
        limit,
        ranges,
        onlyDue,
        dropChars,
        prefix,
        dueAfterMillis,
        withData,
        marker,
        markerPath);
  }
}
