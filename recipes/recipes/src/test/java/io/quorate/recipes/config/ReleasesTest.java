package io.quorate.recipes.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.client.BadVersionException;
import io.quorate.client.CreateOptions;
import io.quorate.client.NoAuthException;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.Identity;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.DataLimits;
import io.quorate.recipes.Codec;
import io.quorate.recipes.internal.EnsembleFixture;
import io.quorate.recipes.internal.async.Futures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Releases and rollbacks as clients see them. */
@Tag("slow")
class ReleasesTest extends EnsembleFixture {
  private QuorateClient ann;
  private QuorateClient bob;
  private Releases releases;
  private Releases ofBob;
  private String root;

  @BeforeEach
  void connect() throws InterruptedException {
    root = path + "/config";
    ann = client("ann");
    ann.addCredential(Identity.DIGEST, bytes("ann:secret"));
    bob = client("bob");
    releases = Quorate.on(ann).releases(root);
    ofBob = Quorate.on(bob).releases(root);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  private long put(String key, String text) throws InterruptedException {
    return publish(releases.draft().put(key, bytes(text)));
  }

  @Test
  void largestRelease_isStoredAndRolledBack_andALargerOneNamesTheLimit()
      throws InterruptedException {
    long first = put("a", "1");
    Draft many = releases.draft();
    for (int i = 0; i < DataLimits.HISTORY_VALUES_MAX; i++) {
      many.put("folder" + i % 10 + "/" + i, bytes(i % 2 == 0 ? "1" : ""));
    }
    publish(many);
    publish(releases.rollbackTo(first));

    assertThatThrownBy(() -> publish(many.put("one-more", bytes("1"))))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("changes 1025 values");
    assertThat(texts()).containsOnlyKeys("a");
  }

  private static long publish(Draft draft) throws InterruptedException {
    return draft.publish().orElseThrow().number();
  }

  private Map<String, String> texts() throws InterruptedException {
    Map<String, String> texts = new TreeMap<>();
    releases.values().forEach((key, value) -> texts.put(key, new String(value.data(), UTF_8)));
    return texts;
  }

  /**
   * A rollback to the first version deletes the value (alibaba/nacos#4064, #7676), does not restore
   * a deleted one (#5702), takes only one step (apolloconfig/apollo#2858), or erases the later
   * releases (dotnetcore/AgileConfig#199).
   */
  @Test
  void rollback_restoresAWholeRelease_andCanBeRolledBack() throws InterruptedException {
    Release first =
        releases
            .draft()
            .message("First")
            .commit("abc")
            .put("a", bytes("1"))
            .put("d/e", bytes(""))
            .publish()
            .orElseThrow();
    publish(releases.draft().delete("d/e").put("a/new", bytes("x")));
    long last = put("a", "2");

    long back = publish(releases.rollbackTo(first.number()));
    assertThat(texts()).isEqualTo(Map.of("a", "1", "d/e", ""));
    assertThat(releases.values().get("a").release()).isEqualTo(back);
    assertThat(releases.rollbackTo(first.number()).publish()).isEmpty();

    publish(releases.rollbackTo(last));
    assertThat(texts()).isEqualTo(Map.of("a", "2", "a/new", "x"));
    assertThat(releases.list()).hasSize(5).endsWith(first);
  }

  /**
   * The history shows the wrong data (alibaba/nacos#434). Edits outlast a rollback
   * (apolloconfig/apollo#841).
   */
  @Test
  void plainWrites_areListed_andRestorable_evenWithoutTheRoot() throws InterruptedException {
    long first = put("a", "1");
    bob.set(root + "/a", bytes("{\"broken\":"));
    bob.create(root + "/b", bytes("2"));
    assertThat(releases.values().get("a").release()).isZero();
    bob.multi(Op.delete(root + "/a"), Op.delete(root + "/b"), Op.delete(root));

    assertThat(releases.list()).map(Release::isOutside).containsExactly(true, true, true, false);
    ValueChange change = releases.changes(first + 1).get(0);
    assertThat(List.of(change.before(), change.after()))
        .containsExactly(bytes("1"), bytes("{\"broken\":"));
    publish(releases.undo(first + 3));
    assertThat(texts()).isEqualTo(Map.of("a", "{\"broken\":", "b", "2"));
    publish(releases.rollbackTo(first));
    assertThat(texts()).isEqualTo(Map.of("a", "1"));
  }

  @Test
  void missingValue_cannotBeReliedOn_inAnUnreadableFolder() throws InterruptedException {
    publish(releases.draft().put("d/a", bytes("1")).put("d/b", bytes("1")));
    ann.setAcl(root, Acl.CREATOR_ALL);

    assertThatThrownBy(ofBob.draft().put("d/a", bytes("2")).expect("d/c", null)::publish)
        .isInstanceOf(NoAuthException.class);
    publish(ofBob.draft().delete("d/b").put("d/c", bytes("3")).expect("d/c", null));
    assertThat(texts()).isEqualTo(Map.of("d/a", "1", "d/c", "3"));
  }

  private void assertHiddenFromBob(long number) {
    assertThatThrownBy(() -> ofBob.valueAt("a", number)).isInstanceOf(NoAuthException.class);
    assertThatThrownBy(() -> ofBob.changes(number)).isInstanceOf(ReleaseNotFoundException.class);
    assertThatThrownBy(() -> ofBob.rollbackTo(number).publish())
        .isInstanceOf(ReleaseNotFoundException.class);
    assertThatThrownBy(() -> ofBob.purge("a")).isInstanceOf(NoAuthException.class);
  }

  @Test
  void oldValues_followTheListOfTheirZnode_throughDeletions() throws InterruptedException {
    long first = put("a", "old");
    put("a", "new");
    assertThat(ofBob.valueAt("a", first)).hasValue(bytes("old"));
    ann.setAcl(root + "/a", Acl.CREATOR_ALL);
    List<Acl> acl = ann.getAcl(root + "/a").acl();
    assertHiddenFromBob(first);
    assertThat(ofBob.readableValues()).isEmpty();
    assertThatThrownBy(ofBob::values).isInstanceOf(NoAuthException.class);

    bob.delete(root + "/a");
    assertHiddenFromBob(first);
    publish(releases.rollbackTo(first));
    assertThat(ann.getAcl(root + "/a").acl()).isEqualTo(acl);

    bob.multi(Op.delete(root + "/a"), Op.create(root + "/a", bytes("trap")));
    assertHiddenFromBob(first);
    assertThatThrownBy(() -> releases.rollbackTo(first).publish())
        .isInstanceOf(NoAuthException.class);
    bob.delete(root + "/a");
    assertThatThrownBy(() -> releases.rollbackTo(first).publish())
        .isInstanceOf(NoAuthException.class);
  }

  @Test
  void stricterSuccessor_protectsTheOldValues() throws InterruptedException {
    long first = put("a", "old");
    ann.multi(
        Op.delete(root + "/a"),
        Op.create(root + "/a", bytes("new"), CreateOptions.DEFAULT.withAcl(Acl.CREATOR_ALL)));

    assertHiddenFromBob(first);
  }

  @Test
  void oneValue_needsNoPermissionOnItsFolder() throws InterruptedException {
    put("a", "1");
    ann.setAcl(root, Acl.CREATOR_ALL);

    long number = publish(ofBob.draft().put("a", bytes("2")));

    assertThat(new Releases(bob, root + "/a").list().get(0).number()).isEqualTo(number);
  }

  @Test
  void purge_erasesTheData_butNotTheAuthors() throws InterruptedException {
    long leak = put("a", "password");
    long fixed = put("a", "encrypted");

    releases.purge("a");

    assertThatThrownBy(() -> releases.rollbackTo(leak).publish()).hasMessageContaining("purged");
    assertThat(ann.spi().historyAsync(root, "", 9).join().entries())
        .hasSize(2)
        .allSatisfy(entry -> assertThat(entry.purgedBy()).contains("ann"));
    assertThat(releases.valueAt("a", fixed)).hasValue(bytes("encrypted"));
  }

  @Test
  void rollbackBeyondTheHistory_isRefused_butUndoWorks() throws InterruptedException {
    long first = publish(releases.draft().put("busy", bytes("0")).put("a", bytes("1")));
    long second = put("a", "2");
    get(
        Futures.all(
            IntStream.range(0, 101)
                .mapToObj(i -> ann.setAsync(root + "/busy", bytes("x")))
                .toList()));

    for (Draft draft :
        List.of(
            releases.rollbackTo(first), releases.undo(first), releases.rollbackTo(first + 999))) {
      assertThatThrownBy(draft::publish).isInstanceOf(ReleaseNotFoundException.class);
    }
    publish(releases.undo(second));
    assertThat(texts()).isEqualTo(Map.of("a", "1", "busy", "x"));
  }

  @Test
  void znodeThatEndsByItself_takesNoValue() throws InterruptedException {
    Duration day = Duration.ofDays(1);
    Releases own = Quorate.on(client("writer")).releases(path);
    own.draft().put("lasting", new byte[1]).publish();
    Map<String, CreateOptions> kinds =
        Map.of(
            "ephemeral", CreateOptions.of(CreateMode.EPHEMERAL),
            "ttl", CreateOptions.timeToLive(day),
            "expiry", CreateOptions.DEFAULT.withExpiry(day));

    for (String key : kinds.keySet()) {
      client(key).create(path + "/" + key, new byte[2], kinds.get(key));

      assertThatThrownBy(() -> own.draft().put(key, new byte[1]).publish())
          .hasMessageContaining("cannot hold configuration");
    }
    own.draft().delete("ttl").delete("expiry").publish();
  }

  @Test
  void refusedDrafts_storeNothing() throws InterruptedException {
    long first = put("a", "1");
    ZnodeStat old = releases.values().get("a").stat();
    put("a", "2");

    Map.of(
            releases.draft().after(first),
            ReleaseConflictException.class,
            releases.draft().expect("a", old),
            ReleaseConflictException.class,
            releases.draft().expect("a", null),
            ReleaseConflictException.class,
            releases.draft().with(Op.check(root + "/a", 0)),
            BadVersionException.class,
            releases.draft().put("c", bytes("{\"max\":200,}")),
            DocumentSyntaxException.class,
            releases.draft().put("c", new byte[600_000]).put("d", new byte[600_000]),
            IllegalArgumentException.class)
        .forEach(
            (draft, failure) ->
                assertThatThrownBy(draft.put("b", bytes("x"))::publish).isInstanceOf(failure));
    assertThatThrownBy(releases.undo(first)::publish).isInstanceOf(ReleaseConflictException.class);
    assertThat(texts()).isEqualTo(Map.of("a", "2"));
  }

  @Test
  void competingDrafts_neverMix_andNoReaderSeesAHalf() throws InterruptedException {
    List<Collection<String>> seen = new CopyOnWriteArrayList<>();
    try (ConfigTree tree = Quorate.on(bob).configTree(root).start()) {
      tree.onChange(now -> seen.add(now.values().values()));
      for (int round = 0; round < 10; round++) {
        long newest = releases.newest();
        Set<String> old = texts().keySet();
        List<CompletableFuture<Boolean>> won = new ArrayList<>();
        for (Releases writer : List.of(releases, ofBob)) {
          String mark = round + "-" + won.size();
          Draft draft =
              writer
                  .draft()
                  .after(newest)
                  .put("x" + mark, bytes(mark))
                  .put("d/" + mark, bytes(mark));
          old.forEach(draft::delete);
          won.add(
              Futures.orIf(
                  ReleaseConflictException.class,
                  draft.publishAsync().thenApply(Optional::isPresent),
                  false));
        }
        seen.add(texts().values());
        assertThat(get(Futures.all(won))).containsExactlyInAnyOrder(true, false);
      }
    }
    assertThat(seen)
        .filteredOn(each -> !each.isEmpty())
        .allSatisfy(each -> assertThat(each).hasSize(2).containsOnly(each.iterator().next()));
  }

  @Test
  void config_makesReleases_andItsCodecDecidesTheFormat() throws InterruptedException {
    String text = "{\"max\":200,}";
    Quorate.on(ann)
        .config(root + "/a", Codec.of("own", ReleasesTest::bytes, Codec.TEXT::decode))
        .set(text);

    assertThatThrownBy(() -> Quorate.on(ann).config(root + "/b", Codec.TEXT).set(text))
        .isInstanceOf(DocumentSyntaxException.class);
    assertThat(releases.list()).map(Release::isOutside).containsExactly(false);
  }
}
