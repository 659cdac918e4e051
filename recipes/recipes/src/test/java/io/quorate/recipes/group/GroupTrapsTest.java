package io.quorate.recipes.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.ClientClosedException;
import io.quorate.client.QuorateClient;
import io.quorate.client.Subscription;
import io.quorate.client.UnavailableException;
import io.quorate.data.CreateMode;
import io.quorate.recipes.Codec;
import io.quorate.recipes.Json;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.cache.TreeCache;
import io.quorate.recipes.config.Config;
import io.quorate.recipes.internal.EnsembleFixture;
import io.quorate.server.faults.FaultProxy;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;

/** Goal: a group lists only real members, and all clients eventually see the same list. */
class GroupTrapsTest extends EnsembleFixture {

  private Group<String> group(QuorateClient client) throws InterruptedException {
    Group<String> group = Quorate.on(client).group(path, Codec.TEXT).start();
    group.await(LONG);
    return group;
  }

  /** Another process could do this: a member is a persistent node. */
  private PersistentNode<String> join(QuorateClient client, String id, String value) {
    return Quorate.on(client).persistentNode(path + "/" + id, Codec.TEXT, value).start();
  }

  private Group<String> joined(QuorateClient client, String id) throws InterruptedException {
    Group<String> group = Quorate.on(client).group(path, Codec.TEXT).join(id, "of " + id).start();
    group.await(LONG);
    return group;
  }

  @Test
  void g1_ownSessionLost_membersNoLongerClaimsSelf_thoughNobodySaidSo()
      throws InterruptedException, IOException {
    Group<String> others = joined(client("other"), "other");
    try (FaultProxy proxy = new FaultProxy(ensemble.connectString(ensemble.leader()))) {
      QuorateClient client =
          kept(
              QuorateClient.builder(proxy.address())
                  .clientName("a")
                  .sessionTimeout(SESSION)
                  .build());
      Group<String> group = joined(client, "self");
      BlockingQueue<MembersChange<String>> changes = new LinkedBlockingQueue<>();
      await("both", () -> group.members().ids().size() == 2);
      group.onChange(changes::add);
      take(changes);

      proxy.blackhole();

      MembersChange<String> told = take(changes);
      assertThat(told.left()).extracting(Member::id).containsExactly("self");
      assertThat(group.members().ids()).containsExactly("other");
      // Its view of the other members is stale, and the age says so.
      assertThat(group.age()).isGreaterThan(SESSION.dividedBy(2));

      proxy.heal();
      await("it to be back", () -> group.members().ids().equals(List.of("other", "self")));
      await("others to see it", () -> others.members().ids().equals(List.of("other", "self")));
      group.close();
      await("it to leave", () -> others.members().ids().equals(List.of("other")));
    }
  }

  @Test
  void g1_frozenForLongerThanItsSession_theFirstReadAfterwardsTells() throws InterruptedException {
    QuorateClient client = mortal("a");
    Group<String> group = joined(client, "self");
    await("self", () -> group.members().find("self").isPresent());
    try (Subscription freeze = ensemble.freeze(client)) {
      assertThat(freeze).isNotNull();
      await("its own clock", () -> group.members().find("self").isEmpty());
    }
    await("it to be back", () -> group.members().find("self").isPresent());
  }

  @Test
  void g2_duplicateMemberId_isDetected_andWaitsForTheFirst() throws InterruptedException {
    Group<String> onlooker = group(client("onlooker"));
    Group<String> first = joined(client("one"), "node-1");

    Group<String> second =
        Quorate.on(client("two")).group(path, Codec.TEXT).join("node-1", "the second").start();

    await("it to be told", () -> second.problem().isPresent());
    assertThat(second.problem().orElseThrow())
        .isInstanceOf(ZnodeTakenException.class)
        .hasMessageContaining("node-1");
    await("the first", () -> !onlooker.members().list().isEmpty());
    assertThat(onlooker.members().list()).extracting(Member::value).containsExactly("of node-1");
    first.close();
    second.await(LONG);
    await(
        "it to be seen",
        () ->
            onlooker
                .members()
                .find("node-1")
                .filter(it -> "the second".equals(it.value()))
                .isPresent());
  }

  @Test
  void valuesAtThePathOfTheGroup_addNoMembers() throws InterruptedException {
    QuorateClient client = client("a");
    Quorate quorate = Quorate.on(client);
    Group<String> group = joined(client, "first");
    quorate.atomicValue(path, Codec.TEXT, "").set("settings of the group");
    try (Config<String> config = quorate.config(path + "/second", Codec.TEXT).start();
        TreeCache tree = quorate.treeCache(path).start()) {
      config.set("no process");
      quorate.group(path + "/nested", Codec.TEXT).join("inner", "").start().await(LONG);
      joined(client, "last");

      await("the last one", () -> group.members().find("last").isPresent());
      assertThat(group.members().ids()).containsExactly("first", "last");
      tree.await(LONG);
      await("the last one in the tree", () -> tree.children(path).contains("last"));
      assertThat(tree.children(path)).containsExactly("first", "last", "nested", "second");
    }
  }

  @Test
  void g3_afterJoinsLeavesAndLosses_everybodySeesWhatTheServersHave() throws InterruptedException {
    SplittableRandom dice = new SplittableRandom(3);
    List<QuorateClient> clients = List.of(client("a"), client("b"), client("c"));
    List<Group<String>> groups = new ArrayList<>();
    for (QuorateClient client : clients) {
      groups.add(group(client));
    }
    TreeMap<String, PersistentNode<String>> joined = new TreeMap<>();
    for (int i = 0; i < 300; i++) {
      String id = "m" + dice.nextInt(12);
      PersistentNode<String> there = joined.remove(id);
      if (there == null) {
        joined.put(id, join(clients.get(dice.nextInt(3)), id, "" + i));
      } else if (dice.nextInt(3) == 0) {
        joined.put(id, there);
        var unused = there.setAsync("" + i);
      } else {
        var unused = there.closeAsync();
      }
      if (i % 100 == 50) {
        ensemble.expireSession(clients.get(dice.nextInt(3)));
      }
    }
    QuorateClient admin = client("admin");

    for (Group<String> group : groups) {
      await(
          "the same",
          () -> {
            get(admin.syncAsync());
            List<String> there = get(admin.childrenAsync(path)).names().stream().sorted().toList();
            List<String> seen = group.members().ids().stream().sorted().toList();
            return there.equals(List.copyOf(joined.keySet())) && seen.equals(there);
          });
      for (Member<String> member : group.members().list()) {
        PersistentNode<String> its = joined.get(member.id());
        await(
            "the newest value of " + member.id(),
            () ->
                group
                    .members()
                    .find(member.id())
                    .filter(it -> its.get().equals(it.value()))
                    .isPresent());
      }
    }
  }

  @Test
  void changes_areToldWithWhoJoinedLeftAndSaysSomethingElse() throws InterruptedException {
    QuorateClient client = client("a");
    Group<String> group = group(client);
    BlockingQueue<MembersChange<String>> changes = new LinkedBlockingQueue<>();
    group.onChange(changes::add);
    assertThat(take(changes).now().list()).isEmpty();

    Group<String> member = joined(client, "x");
    MembersChange<String> joined = take(changes);
    assertThat(joined.joined()).extracting(Member::value).containsExactly("of x");
    assertThat(joined.now().zxid()).isGreaterThanOrEqualTo(joined.joined().get(0).joinedZxid());

    member.set("2");
    MembersChange<String> changed = take(changes);
    assertThat(changed.joined()).isEmpty();
    assertThat(changed.changed()).extracting(Member::value).containsExactly("2");

    member.close();
    assertThat(take(changes).left()).extracting(Member::value).containsExactly("2");
  }

  @Test
  void valueThatCanNotBeRead_isAMemberAllTheSame() throws InterruptedException {
    QuorateClient client = client("a");
    Group<Integer> group =
        Quorate.on(client).group(path, Json.of(Integer.class)).join("good", 1).start();
    group.await(LONG);
    client.create(path + "/by-hand", new byte[] {'{'}, CreateMode.EPHEMERAL);

    await("both", () -> group.members().list().size() == 2);

    Member<Integer> other = group.members().find("by-hand").orElseThrow();
    assertThat(other.value()).isNull();
    assertThat(other.problem()).isNotNull();
    assertThat(group.members().find("good").orElseThrow().value()).isEqualTo(1);
  }

  @Test
  void withoutAServer_theWaitEnds_andWhatCanNotBeIsRefused() {
    QuorateClient lonely = QuorateClient.builder("127.0.0.1:1").clientName("lonely").build();
    Group<String> group = Quorate.on(lonely).group("/g", Codec.TEXT).start();

    assertThatThrownBy(group::members).isInstanceOf(UnavailableException.class);
    assertThatThrownBy(() -> group.await(Duration.ofMillis(1)))
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining("/g");
    assertThatThrownBy(() -> Quorate.on(lonely).group("/g", Codec.TEXT).join("a/b", ""))
        .isInstanceOf(IllegalArgumentException.class);
    closeBeside(lonely);
  }

  @Test
  void awaitMembers_returnsWithTheLastOne_andNamesThePresentOnesAfterATimeout()
      throws InterruptedException {
    Group<String> group = joined(client("a"), "a");
    group.awaitMembers(1, LONG);
    assertThat(group.awaitMembers(1, Duration.ZERO).ids()).containsExactly("a");
    CompletableFuture<Members<String>> two = group.awaitMembersAsync(2);
    CompletableFuture<Members<String>> three = group.awaitMembersAsync(3);

    assertThatThrownBy(() -> group.awaitMembers(2, Duration.ZERO))
        .isInstanceOf(WaitTimeoutException.class)
        .hasMessageContaining("it has [a]");
    joined(client("b"), "b");
    assertThat(get(two).ids()).containsExactly("a", "b");

    group.close();
    assertThatThrownBy(three::join).hasCauseInstanceOf(IllegalStateException.class);
  }

  @Test
  void awaitMembers_endsWithItsClient() throws InterruptedException {
    QuorateClient client = client("a");
    CompletableFuture<Members<String>> two = group(client).awaitMembersAsync(2);

    client.close();

    assertThatThrownBy(() -> get(two)).isInstanceOf(ClientClosedException.class);
  }
}
