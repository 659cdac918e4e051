package io.quorate.recipes.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Znode;
import io.quorate.data.ZnodeStat;
import io.quorate.recipes.ZnodeChange;
import io.quorate.recipes.internal.async.ConflatingListener;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Goal: changes that wait for a listener are merged correctly. Method: the test decides when the
 * listener runs.
 */
class TreeChangeTest {
  private static final Znode ONE = znode(1, 1);
  private static final Znode TWO = znode(1, 2);
  private static final Znode ANEW = znode(3, 3);

  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private final List<TreeChange> told = new ArrayList<>();
  private final ConflatingListener<TreeChange> listener =
      new ConflatingListener<>(tasks::add, told::add, TreeChange::merge);

  private static Znode znode(long czxid, long mzxid) {
    return new Znode(null, new ZnodeStat(czxid, mzxid, czxid, 0, 0, 0, 0, 0, 0, 0, 0, 0), mzxid);
  }

  private void change(long zxid, @Nullable Znode was, @Nullable Znode now) {
    listener.offer(new TreeChange(zxid, List.of(new ZnodeChange("/a", was, now))));
  }

  private void run() {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  @Test
  void changesOfOneZnode_becomeOne_fromTheFirstToTheLast() {
    change(2, ONE, TWO);
    change(3, TWO, null);
    change(4, null, ANEW);
    run();
    change(5, ANEW, null);
    run();

    assertThat(told)
        .containsExactly(
            new TreeChange(4, List.of(new ZnodeChange("/a", ONE, ANEW))),
            new TreeChange(5, List.of(new ZnodeChange("/a", ANEW, null))));
  }

  @Test
  void whatCameToNothing_isNotTold() {
    change(2, null, ONE);
    change(3, ONE, null);
    run();
    assertThat(told).isEmpty();

    change(4, null, ANEW);
    run();
    assertThat(told).hasSize(1);
  }

  @Test
  void childrenAreFound_amongNamesThatSortBetweenThemAndWhatIsBelow() {
    TreeMap<String, Znode> znodes = new TreeMap<>();
    for (String path :
        List.of(
            "/", "/a", "/a/b", "/a/b-c", "/a/b-c/d", "/a/b/c", "/a/b/d", "/a/b0", "/a-", "/b")) {
      znodes.put(path, ONE);
    }
    TreeSnapshot picture = new TreeSnapshot(1, znodes);

    assertThat(picture.children("/")).containsExactly("a", "a-", "b");
    assertThat(picture.children("/a")).containsExactly("b", "b-c", "b0");
    assertThat(picture.children("/a/b")).containsExactly("c", "d");
    assertThat(picture.children("/b")).isEmpty();
  }
}
