package io.quorate.server.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.client.BadVersionException;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.data.Identity;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.statemachine.QuotaLimits;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Goal: a user finds any znode and any recent change, and sees where changes are missing. */
class TreeTest extends ConsoleFixture {
  private QuorateClient client(Object... settings) {
    start(1, settings);
    return connect("app").client();
  }

  @Test
  void children_comeInPages() throws InterruptedException {
    QuorateClient client = client();
    client.create("/many", bytes(""));
    client.multi(
        IntStream.range(0, 250).mapToObj(i -> Op.create("/many/n" + i, bytes(""))).toList());
    client.create("/heavy", new byte[5000]);

    List<String> paths = new ArrayList<>();
    JsonNode page;
    do {
      String after = paths.isEmpty() ? "" : ZnodePath.name(paths.get(paths.size() - 1));
      page = get("children?path=/many&prefix=n1&after=" + after);
      paths.addAll(each(page.path("rows"), "/path"));
    } while (page.path("more").asBoolean());

    assertThat(paths).hasSize(111).doesNotHaveDuplicates().startsWith("/many/n1");
    assertThat(each(get("search?q=N249").path("znodes"), "/path")).containsExactly("/many/n249");
    assertThat(each(get("search?q=n").path("gaps"), ""))
        .singleElement()
        .asString()
        .contains("more matches");
    assertThat(request("znode?path=/gone", null).problem()).isEqualTo("/gone does not exist.");
  }

  @Test
  void znode_showsTheQuotaAboveIt() throws InterruptedException {
    QuorateClient client = client("auth.super.digest", Identity.digest("root", "secret").id());
    client.addCredential(Identity.DIGEST, bytes("root:secret"));
    for (String path : List.of("/team", "/team/a", "/zookeeper/quota/team")) {
      client.create(path, bytes(""));
    }
    client.create(
        "/zookeeper/quota/team/zookeeper_limits", new QuotaLimits(-1, -1, 9, -1).encode());

    assertThat(get("znode?path=/team/a").path("quotas").toString())
        .contains("\"countHard\":9", "\"znodes\":2");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          grüß              | text
          {"a":1.10}        | JSON
          {"a":1} and more  | text
          {"a":             | text
          0xff00fe          | binary
          """)
  void value_hasItsFormat(String data, String format) {
    byte[] bytes =
        data.startsWith("0x")
            ? HexFormat.of().parseHex(data.substring(2).replace(" ", ""))
            : bytes(data);

    assertThat(Value.of(bytes).format()).startsWith(format);
  }

  @Test
  void changes_showWhoChangedWhat() throws InterruptedException {
    QuorateClient client = client();
    client.create("/a", bytes("one"));
    try (QuorateClient other = QuorateClient.builder(addressOf(1)).clientName("deploy").build()) {
      other.multi(Op.set("/a", bytes("two")), Op.create("/ab", bytes("")));
      assertThatThrownBy(() -> other.delete("/a", 7)).isInstanceOf(BadVersionException.class);
    }

    JsonNode rows = get("changes?path=/a").path("rows");
    assertThat(each(rows, "/operation")).containsExactly("set", "create");
    assertThat(each(rows, "/name")).containsExactly("deploy", "app");
    assertThat(each(get("changes?who=deploy&operation=create").path("rows"), "/path"))
        .containsExactly("/ab");
    assertThat(
            each(get("change?path=/a&zxid=" + rows.at("/0/zxid").asText()).path("difference"), ""))
        .endsWith("-one", "+two");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"id":"a","up":true}   | {"id":"a","up":false}  | "up": true>"up": false
          {"n":9007199254740993} | {"n":9007199254740992} | "n": 9007199254740993>"n": 9007199254740992
          {"n":1}                | {"n": 1}               | {"n":1}>{"n": 1}
          a=1~b=2~c=3            | a=7~b=2~c=8            | a=1 c=3>a=7 c=8
          a=1                    | a=1~b=2                | >b=2
          on                     | on                     | on>on
          """)
  void previewOfAWrite_showsTheChangedLines(String before, String after, String expected) {
    byte[] old = bytes(before.replace('~', '\n'));
    byte[] now = bytes(after.replace('~', '\n'));
    List<String> diff = Difference.of(old, now);

    assertThat(Difference.preview(diff, "-", old) + ">" + Difference.preview(diff, "+", now))
        .isEqualTo(expected);
  }

  @Test
  void secondWriteOfATransaction_followsTheFirst() throws InterruptedException {
    QuorateClient client = client();
    client.create("/a", bytes("one"));
    client.multi(Op.set("/a", bytes("two")), Op.set("/a", bytes("three")));

    assertThat(each(get("changes?path=A&operation=set").path("rows"), "/before"))
        .containsExactly("two", "one");
  }

  @Test
  void fullJournal_saysWhereItBegins() throws InterruptedException {
    QuorateClient client = client("journal.bytes.max", "1MiB");
    client.create("/old", bytes("before the journal"));
    client.create("/busy", bytes(""));
    assertThat(get("changes").path("truncatedAtMillis").asLong()).isZero();
    for (int i = 0; i < 30; i++) {
      client.set("/busy", new byte[30_000]);
    }
    client.set("/old", bytes("new"));

    JsonNode changes = get("changes?path=/old");
    assertThat(each(changes.path("rows"), "/before")).containsExactly("before the journal");
    assertThat(changes.path("truncatedAtMillis").asLong()).isPositive();
  }
}
