package io.quorate.recipes.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Each checker accepts a correct history and finds the violation in a wrong one. */
class CheckersTest {
  private static final String ALL = GrantWeight.ALL.toString();

  private final List<Entry> history = new ArrayList<>();

  private CheckersTest at(
      long nanos, String who, Kind kind, String subject, long token, long value, String text) {
    history.add(new Entry(nanos, who, kind, subject, token, value, text));
    return this;
  }

  /** Adds a grant, the time until which it is safe, and optionally its release. */
  private CheckersTest hold(
      String who, String subject, long token, long wished, long granted, long safe, long end) {
    return hold(who, subject, token, wished, granted, safe, end, ALL);
  }

  private CheckersTest hold(
      String who,
      String subject,
      long token,
      long wished,
      long granted,
      long safe,
      long end,
      String share) {
    at(granted, who, Kind.GRANTED, subject, token, wished, share);
    at(granted, who, Kind.SAFE_UNTIL, subject, token, safe, share);
    return end == 0 ? this : at(end, who, Kind.RELEASING, subject, token, 0, share);
  }

  private List<String> violations() {
    history.sort(Comparator.comparingLong(Entry::nanos));
    List<String> found = new ArrayList<>();
    for (HistoryChecker checker : HistoryChecker.all()) {
      checker.check(history).forEach(violation -> found.add(violation.problem()));
    }
    return found;
  }

  // ---- grants

  @Test
  void grants_oneAfterTheOther_areRight() {
    hold("a", "/l", 1, 0, 10, 100, 20);
    hold("b", "/l", 2, 5, 21, 130, 0); // died
    hold("c", "/l", 3, 15, 131, 200, 150);

    assertThat(violations()).isEmpty();
  }

  @Test
  void grants_whileThePromiseToAnotherHolds_areFound() {
    hold("a", "/l", 1, 0, 10, 100, 0);
    hold("b", "/l", 2, 5, 99, 150, 0);

    assertThat(violations())
        .containsExactly("/l was granted at the same time with a weight of 2, at most 1 can be");
  }

  @Test
  void grants_whileThePromiseWasExtended_areFound() {
    hold("a", "/l", 1, 0, 10, 50, 0);
    at(40, "a", Kind.SAFE_UNTIL, "/l", 1, 100, ALL);
    hold("b", "/l", 2, 5, 99, 150, 0);

    assertThat(violations()).hasSize(1);
  }

  @Test
  void permits_beyondTheLimit_areFound() {
    hold("a", "/p", 1, 0, 10, 100, 0, "2/3");
    hold("b", "/p", 2, 0, 11, 100, 50, "1/3");
    hold("c", "/p", 3, 0, 60, 100, 0, "1/3");
    assertThat(violations()).isEmpty();

    hold("d", "/p", 4, 0, 61, 100, 0, "1/3");
    assertThat(violations())
        .containsExactly("/p was granted at the same time with a weight of 4, at most 3 can be");
  }

  @Test
  void readers_areTogether_andNeverBesideAWriter() {
    hold("a", "/rw", 1, 0, 10, 100, 0, GrantWeight.READER.toString());
    hold("b", "/rw", 2, 0, 11, 100, 0, GrantWeight.READER.toString());
    assertThat(violations()).isEmpty();

    hold("c", "/rw", 3, 0, 12, 100, 0, GrantWeight.WRITER.toString());
    assertThat(violations()).hasSize(1);
  }

  @Test
  void tokens_thatDoNotGrow_areFound() {
    hold("a", "/l", 7, 0, 10, 100, 20);
    hold("b", "/l", 6, 11, 30, 100, 40);

    assertThat(violations()).containsExactly("/l: a later grant has no greater token");
  }

  @Test
  void equalTokens_areFound_evenIfBothCallsOfOneClientWaitedTogether() {
    hold("a", "/l", 7, 0, 10, 100, 20);
    hold("a", "/l", 7, 1, 30, 100, 40);

    assertThat(violations()).containsExactly("/l: a later grant has no greater token");
  }

  @Test
  void tokens_ofATurnAboveThatOfItsWaiter_areFound() {
    hold("a", "/l", 7, 0, 10, 100, 20);
    hold("a", "/l", 9, 1, 21, 100, 30);
    hold("b", "/l", 8, 2, 31, 100, 40);

    assertThat(violations()).containsExactly("/l: a later grant has no greater token");
  }

  // ---- fences

  @Test
  void stores_thatTakeAnOlderToken_areFound() {
    at(20, "a", Kind.STORED, "/l", 5, 10, "");
    at(21, "b", Kind.STORED, "/l", 4, 15, ""); // concurrent, so it may have been first
    assertThat(violations()).isEmpty();

    at(40, "b", Kind.STORED, "/l", 4, 30, Entry.LATE);
    assertThat(violations()).containsExactly("/l: the store took an older token after a newer one");
  }

  @Test
  void stores_thatLetAnOlderReaderIn_areFound() {
    at(20, "a", Kind.COMPARED, "/l", 9, 10, ""); // compared, not recorded
    at(30, "b", Kind.STORED, "/l", 5, 25, "");
    at(40, "c", Kind.COMPARED, "/l", 4, 35, "");

    assertThat(violations()).hasSize(1);
  }

  @Test
  void guards_thatLetAnOlderTokenThrough_areFound() {
    at(20, "a", Kind.GUARDED, "/l", 5, 0x100, "");
    at(10, "b", Kind.GUARDED, "/l", 4, 0x101, "");

    assertThat(violations()).containsExactly("/l: a guard let an older token through");
  }

  // ---- terms

  @Test
  void terms_thatDoNotAlternate_areFound() {
    at(1, "a", Kind.ELECTED, "/e", 1, 0, "");
    at(2, "a", Kind.DEPOSED, "/e", 1, 0, "");
    at(3, "a", Kind.ELECTED, "/e", 2, 0, "");
    assertThat(violations()).isEmpty();

    at(4, "a", Kind.ELECTED, "/e", 3, 0, "");
    at(5, "a", Kind.DEPOSED, "/e", 2, 0, "");
    at(6, "b", Kind.DEPOSED, "/e", 2, 0, "");
    assertThat(violations())
        .containsExactly(
            "elected twice without a deposition",
            "deposed from another term than the last",
            "deposed without an election");
  }

  // ---- config

  @Test
  void configs_thatGoBack_areFound() {
    at(1, "a", Kind.APPLIED, "/c", 10, 1, "x");
    at(2, "a", Kind.APPLIED, "/c", 12, 3, "z"); // one left out
    at(3, "b", Kind.APPLIED, "/c", 10, 1, "x");
    assertThat(violations()).isEmpty();

    at(4, "a", Kind.APPLIED, "/c", 11, 2, "y");
    assertThat(violations()).containsExactly("a handle went back");
  }

  @Test
  void configs_withTwoValuesInOnePlace_areFound() {
    at(1, "a", Kind.APPLIED, "/c", 10, 1, "x");
    at(2, "b", Kind.APPLIED, "/c", 11, 1, "y");

    assertThat(violations()).containsExactly("two values in the same place: an update was lost");
  }

  @Test
  void pictures_ofHalfAnUpdate_areFound() {
    at(1, "a", Kind.PICTURE, "/t", 10, 0, "x=x");
    at(2, "a", Kind.PICTURE, "/t", 11, 0, "x=y");

    assertThat(violations()).containsExactly("keys written together were seen apart");
  }

  @Test
  void configs_thatEndWrong_areFound() {
    at(1, "a", Kind.UPDATING, "/c", 0, 0, "").at(2, "a", Kind.UPDATED, "/c", 0, 1, "");
    at(3, "a", Kind.UPDATING, "/c", 0, 0, ""); // not known
    at(4, "a", Kind.UPDATING, "/c", 0, 0, "").at(5, "a", Kind.UPDATE_REFUSED, "/c", 0, 0, "");
    at(9, "run", Kind.COMMITTED, "/c", 0, 2, "").at(10, "a", Kind.SETTLED, "/c", 0, 2, "");
    assertThat(violations()).isEmpty();

    at(11, "b", Kind.SETTLED, "/c", 0, 1, "");
    assertThat(violations()).containsExactly("a handle does not have the last value");

    history.removeIf(entry -> entry.kind() == Kind.SETTLED || entry.kind() == Kind.COMMITTED);
    at(12, "run", Kind.COMMITTED, "/c", 0, 3, "");
    assertThat(violations())
        .containsExactly("1 updates were done and 1 more may have been, but the value counts 3");
  }

  // ---- discovery, surprises

  @Test
  void instances_thatAreMissingOrDead_areFound() {
    at(1, "run", Kind.LIVE, "s", 0, 0, "a b");
    assertThat(violations()).containsExactly("no client said which instances it knows");

    at(2, "a", Kind.FOUND, "s", 0, 0, "a b");
    assertThat(violations()).isEmpty();

    at(3, "b", Kind.FOUND, "s", 0, 0, "a").at(4, "c", Kind.FOUND, "s", 0, 0, "a b dead");
    assertThat(violations()).hasSize(2);
  }

  @Test
  void divisions_thatAreNotWholeOrNotEven_areFound() {
    at(1, "run", Kind.TO_DIVIDE, "/p", 0, 0, "i j k");
    at(2, "a", Kind.OWNING, "/p", 0, 0, "i j").at(2, "b", Kind.OWNING, "/p", 0, 0, "k");
    assertThat(violations()).isEmpty();

    at(3, "c", Kind.OWNING, "/p", 0, 0, "");
    assertThat(violations()).containsExactly("members own 0 to 2 items");

    history.removeIf(entry -> entry.who().equals("b"));
    at(4, "b", Kind.OWNING, "/p", 0, 0, "j");
    assertThat(violations())
        .contains("item j has two owners at the end", "item k has no owner at the end");
  }

  @Test
  void failures_thatAreNotAnnounced_areFound() {
    at(1, "a", Kind.UNEXPECTED, "locks", 0, 0, "java.lang.IllegalStateException");

    assertThat(violations()).hasSize(1);
  }

  @Test
  void lines_areReadAsWritten_andTornOnesLeftOut() {
    Entry entry = new Entry(5, "c1.1/2", Kind.GRANTED, "/l", 0x100000009L, -1, "1/3");

    assertThat(Entry.parse(entry.line())).isEqualTo(entry);
    assertThat(Entry.parse("5\tc1.1/2\tGRAN")).isNull();
  }
}
