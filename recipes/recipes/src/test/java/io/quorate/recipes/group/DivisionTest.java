package io.quorate.recipes.group;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Znode;
import io.quorate.data.ZnodeStat;
import io.quorate.recipes.group.internal.Division;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Goal: the shares cover all items, and no item moves unnecessarily. */
class DivisionTest {

  private static TreeSet<String> items(int count) {
    TreeSet<String> items = new TreeSet<>();
    for (int i = 0; i < count; i++) {
      items.add("i%03d".formatted(i));
    }
    return items;
  }

  private static List<String> members(int count) {
    List<String> members = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      members.add("m" + i);
    }
    return members;
  }

  private static Division division(
      TreeSet<String> items, List<String> members, Map<String, String> owners) {
    Division division = new Division(items);
    for (int i = 0; i < members.size(); i++) {
      division.update(Division.MEMBER + members.get(i), znode(i, "3"));
    }
    owners.forEach((item, owner) -> division.update(Division.ITEM + item, znode(0, owner)));
    return division;
  }

  private static Znode znode(long czxid, String text) {
    return new Znode(
        text.getBytes(UTF_8), new ZnodeStat(czxid, 1, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0), czxid);
  }

  @Test
  void limitOfAMember_leavesTheRestToTheOthers_unlessAllHaveOne() {
    Division division = division(items(10), members(3), Map.of());

    division.update(Division.LIMIT + "m0", znode(0, "1"));
    assertThat(division.shares().values()).containsExactly(1, 5, 4);
    division.update(Division.LIMIT + "m1", znode(0, "9"));
    assertThat(division.shares().values()).containsExactly(1, 3, 6);
    division.update(Division.LIMIT + "m2", znode(0, "0"));
    assertThat(division.shares().values()).containsExactly(4, 3, 3);
  }

  @Test
  void shares_areAllItemsTogether_andDifferByOneAtMost() {
    for (int count = 1; count <= 30; count++) {
      for (int size = 1; size <= 12; size++) {
        Division division = division(items(count), members(size), Map.of());
        IntSummaryStatistics shares =
            division.members().stream().mapToInt(division::share).summaryStatistics();

        assertThat(shares.getSum()).isEqualTo(count);
        assertThat(shares.getMax() - shares.getMin()).isBetween(0, 1);
      }
    }
  }

  @Test
  void oneJoins_onlyWhatItGetsMoves_andOneLeaves_nobodyElseGivesUpAny() {
    for (int count = 1; count <= 30; count++) {
      for (int size = 1; size <= 12; size++) {
        Division before = division(items(count), members(size), Map.of());
        List<String> more = members(size + 1);
        Division after = division(items(count), more, Map.of());
        int givenUp =
            before.members().stream()
                .mapToInt(member -> before.share(member) - after.share(member))
                .peek(less -> assertThat(less).isNotNegative())
                .sum();
        assertThat(givenUp).isEqualTo(after.share("m" + size));

        for (String leaving : more) {
          List<String> left = new ArrayList<>(more);
          left.remove(leaving);
          Division smaller = division(items(count), left, Map.of());
          assertThat(left).allMatch(member -> smaller.share(member) >= after.share(member));
        }
      }
    }
  }

  @Test
  void whatIsMeantForMembers_isAllThatIsFree_andNothingTwice() {
    Division division =
        division(items(7), members(3), Map.of("i001", "m0", "i002", "m1", "i006", "gone"));

    assertThat(division.meantFor("m0")).containsExactly("i000", "i003");
    assertThat(division.meantFor("m1")).containsExactly("i004");
    assertThat(division.meantFor("m2")).containsExactly("i005");
    assertThat(division.meantFor("m9")).isEmpty();
    assertThat(division.isDone()).isFalse();
  }

  /**
   * Members act on outdated views. Only members above their share release items, and only members
   * below it take items, so the process always converges.
   */
  @Test
  void g4_membersThatSeeOldPictures_endWithAllItemsOwned_andNobodyTakesInVain() {
    for (long seed = 0; seed < 300; seed++) {
      SplittableRandom dice = new SplittableRandom(seed);
      Table table = new Table(1 + dice.nextInt(20), dice);
      for (int change = 0; change < 6; change++) {
        table.changeMembers();
        table.act(dice.nextInt(40));
      }
      table.changeMembers();
      int tooMany = table.tooMany();
      int before = table.givenUp;

      table.act(10_000);

      assertThat(table.now().isDone()).as("seed %d: %s", seed, table.now()).isTrue();
      assertThat(table.givenUp - before).as("seed %d: moves", seed).isEqualTo(tooMany);
    }
  }

  /** Items, their owners, and what each member believes of both. */
  private static final class Table {
    private final TreeSet<String> items;
    private final SplittableRandom dice;
    private final Map<String, String> owners = new TreeMap<>();
    private final Map<String, Division> seen = new HashMap<>();
    private List<String> members = List.of();
    private int born;
    private int givenUp;

    Table(int count, SplittableRandom dice) {
      this.items = items(count);
      this.dice = dice;
    }

    Division now() {
      return division(items, members, Map.copyOf(owners));
    }

    /** All members learn of this change before they act again. They learn of the owners later. */
    void changeMembers() {
      List<String> next = new ArrayList<>(members);
      if (next.size() > 1 && dice.nextBoolean()) {
        String gone = next.remove(dice.nextInt(next.size()));
        owners.values().removeIf(gone::equals);
      } else {
        next.add("m" + born++);
      }
      members = List.copyOf(next);
      seen.clear();
      members.forEach(member -> seen.put(member, now()));
    }

    int tooMany() {
      return members.stream().mapToInt(one -> Math.max(0, count(one) - now().share(one))).sum();
    }

    private int count(String member) {
      return (int) owners.values().stream().filter(member::equals).count();
    }

    void act(int steps) {
      for (int i = 0; i < steps && !now().isDone(); i++) {
        String member = members.get(dice.nextInt(members.size()));
        if (dice.nextInt(3) == 0) {
          seen.put(member, now());
        }
        Division view = seen.get(member);
        int room = view.share(member) - count(member);
        if (room < 0) {
          owners.values().remove(member);
          givenUp++;
        } else if (room > 0 && !view.meantFor(member).isEmpty()) {
          // The ensemble refuses an item that another member owns.
          owners.putIfAbsent(view.meantFor(member).get(0), member);
        }
      }
    }
  }
}
