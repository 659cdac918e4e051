package io.quorate.server.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.CreateOptions;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.data.Acl;
import io.quorate.data.CreateMode;
import io.quorate.data.internal.Zxid;
import io.quorate.recipes.Codec;
import io.quorate.recipes.config.Config;
import io.quorate.server.access.AclText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Transaction;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Goal: whatever clients store, the answers of the console stay small and reveal no secret. */
@Tag("slow")
class HostileDataTest extends ConsoleFixture {
  private static final int ANSWER_CHARS_MAX = 4 << 20;

  private QuorateClient client() {
    start(1);
    return connect("app").client();
  }

  private static CreateOptions protectedBy(String acl) {
    return CreateOptions.DEFAULT.withAcl(AclText.parse(acl));
  }

  @Test
  void nameThatEndsInASpace_hasItsOwnChanges() throws InterruptedException {
    QuorateClient client = client();
    client.create("/a", null);
    client.create("/a ", null);

    assertThat(each(get("changes?path=/a%20").path("rows"), "/path")).containsExactly("/a ");
  }

  /** A copy of the list for each operation would need more memory than this JVM has. */
  @Test
  void hugeTransactionOnALongAccessControlList_stopsNoServer() throws Exception {
    QuorateClient client = client();
    String entries =
        IntStream.range(0, 63)
            .mapToObj(i -> "digest:" + i + "中".repeat(230) + ":x:r")
            .collect(Collectors.joining(","));
    client.create("/pad", null, protectedBy(entries));
    ZooKeeper zooKeeper = new ZooKeeper(addressOf(1), 30_000, event -> {});
    clients.add(zooKeeper);
    Transaction transaction = zooKeeper.transaction();
    for (int i = 0; i < 39_000; i++) {
      transaction.setData("/pad", new byte[0], -1);
    }

    assertThatThrownBy(transaction::commit).isInstanceOf(KeeperException.NoAuthException.class);
  }

  @Test
  void longPaths_areNoRecipes() throws InterruptedException {
    QuorateClient client = client();
    String parent = "/config/" + "a".repeat(60_000);
    client.create("/config", null);
    client.create(parent, null);
    for (int i = 0; i < 100; i++) {
      client.create(parent + "/" + i, bytes("x"));
    }

    assertThat(get("configuration").path("values")).isEmpty();
  }

  @Test
  void deepJson_isNotBlownUp() throws InterruptedException {
    start(1);
    Config<byte[]> config = connect("app").config("/deep", Codec.BYTES);
    for (int version = 0; version < 10; version++) {
      config.set(bytes("[".repeat(30) + (version + ",").repeat(32_000) + "0" + "]".repeat(30)));
    }

    assertThat(get("release?root=/deep&number=10").toString()).hasSizeLessThan(ANSWER_CHARS_MAX);
    assertThat(get("changes").toString()).hasSizeLessThan(ANSWER_CHARS_MAX);
    assertThat(get("znode?path=/deep").at("/value/format").asText()).isEqualTo("text");
  }

  @Test
  void manyLongNames_endTheRequest() throws InterruptedException {
    QuorateClient client = client();
    client.create("/l", null);
    for (int i = 0; i < 150; i++) {
      client.create("/l/" + "a".repeat(60_000) + "lock-", null, CreateMode.PERSISTENT_SEQUENTIAL);
    }

    assertThat(request("recipe?path=/l", null).problem()).contains("too much data");
    assertThat(get("summary").path("gaps").toString()).contains("ended early");
    assertThat(get("search?q=l").path("gaps").toString()).contains("ended early");
  }

  @Test
  void transaction_doesNotPairDataWithOtherReaders() throws InterruptedException {
    QuorateClient client = client();
    client.create("/recreated", bytes("hush"), protectedBy("digest:ann:x:r"));
    client.create("/opened", bytes("hush"), protectedBy("world:anyone:a"));
    client.multi(
        Op.delete("/recreated"), Op.create("/recreated", null), Op.set("/recreated", bytes("x")));
    client.multi(Op.setAcl("/opened", Acl.OPEN), Op.set("/opened", bytes("x")));
    client.multi(
        Op.create("/closed", bytes("hush")), Op.setAcl("/closed", AclText.parse("digest:ann:x:r")));
    client.delete("/closed");

    assertThat(get("changes").toString()).contains("/opened", "/recreated").doesNotContain("hush");
  }

  @Test
  void longTransaction_hidesNoChange() throws InterruptedException {
    QuorateClient client = client();
    client.create("/a", bytes("first"));
    List<Op> ops = new ArrayList<>(Collections.nCopies(100, Op.check("/a", 0)));
    ops.add(Op.setExpiry("/a", Duration.ofHours(1)));
    ops.add(Op.set("/a", bytes("second")));
    ops.add(Op.set("/a", bytes("third")));
    String zxid = Zxid.format(client.multi(ops).zxid());

    assertThat(each(get("changes?path=/a").path("rows"), "/operation"))
        .containsExactly("set", "set", "setExpiry", "create");
    assertThat(each(get("change?path=/a&zxid=" + zxid).path("difference"), ""))
        .contains("-first", "+third");
  }

  @Test
  void transactionThatExceedsAPage_saysSo() throws InterruptedException {
    QuorateClient client = client();
    client.multi(IntStream.range(0, 600).mapToObj(i -> Op.create("/" + i, null)).toList());

    assertThat(each(get("changes").path("rows"), "/detail")).last().asString().contains("filter");
  }

  /** {@code String.toLowerCase} needs quadratic time for this letter. */
  @Test
  void searchAmongGreekNames_ends() throws InterruptedException {
    QuorateClient client = client();
    for (int i = 0; i < 5; i++) {
      client.create("/" + "Σ".repeat(65_000) + i, null);
    }

    assertThat(request("search?q=missing", null).problem()).isEmpty();
  }

  @Test
  void searchInAHugeTree_saysThatItIsIncomplete_butFindsAPath() throws InterruptedException {
    QuorateClient client = client();
    for (int from = 0; from < 100_000; from += 4_000) {
      client.multi(
          IntStream.range(from, from + 4_000).mapToObj(i -> Op.create("/" + i, null)).toList());
    }
    client.create("/needle", null);

    assertThat(get("search?q=needle").path("gaps").toString()).contains("first 100000 znodes");
    assertThat(each(get("search?q=/need").path("znodes"), "/path")).containsExactly("/needle");
  }

  @Test
  void previewsOfLongValues_areShort() {
    String name = "n".repeat(10_000);
    for (String form :
        List.of("{\"" + name + "\":%s}", "[\"%s" + name + "\"]", name + "%s" + name)) {
      byte[] after = bytes(form.formatted(2));
      List<String> diff = Difference.of(bytes(form.formatted(1)), after);
      assertThat(Difference.preview(diff, "+", after)).hasSizeBetween(1, 100);
    }
  }

  @Test
  void longSearchText_isRefused() throws InterruptedException {
    client().create("/" + "a".repeat(60_000), null);

    assertThat(request("search?q=" + "a".repeat(4_000) + "b", null).problem())
        .contains("at most 256 characters");
  }

  @Test
  void valueOfAPathThatTheJournalShortens_isNotKept() throws InterruptedException {
    QuorateClient client = client();
    client.create("/" + "a".repeat(2_000), bytes("hush"));

    assertThat(get("changes").toString()).doesNotContain("hush");
  }

  @Test
  void differenceOfLongValues_saysThatItIsIncomplete() {
    assertThat(Difference.of(bytes("a\n" + "x".repeat(70_000)), bytes("b\n" + "x".repeat(60_000))))
        .last()
        .asString()
        .contains("too long");
    assertThat(Difference.of(bytes("a\nb\n"), bytes("c\nb\r\n"))).contains("-b", "+b\r");
  }
}
