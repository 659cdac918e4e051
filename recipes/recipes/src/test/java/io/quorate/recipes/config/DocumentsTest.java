package io.quorate.recipes.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.recipes.config.internal.format.Documents;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Goal: broken documents are refused with their position, and other values pass. Method: examples.
 * The Spring module compares the verdicts with those of Spring Boot's loaders.
 */
class DocumentsTest {
  @Test
  void brokenDocument_isRefusedWithItsPosition_andWithoutItsText() {
    refused("limits", "{\"max\":200,}", "line 1, column 12");
    refused("shop/limits.all", "\uFEFF [{\"a\":\nhunter2}]", "line 2");
    refused("ports", "[1, 2,]", "line 1");
    refused("a.json", "{} {}", "line 1, column 4"); // apolloconfig/apollo#5660
    refused("a.JSON", "", "line 1, column 1");
    refused("a.json", "{\"hunter2\":1,\"hunter2\":2}", "duplicate");
    refused("a.yml", "x: 1\n  y: hunter2", "line 2, column 4"); // alibaba/nacos#2668
    refused("a.yml", "---\n---\nhunter2: 1\nhunter2: 2", "line 4, column 1"); // alibaba/nacos#10416
    for (String value : List.of("*", "!", "!!", "!!int ", "!!binary ?", "@", "\0")) {
      refused("a.yaml", "a: 1\r\nb: " + value + "hunter2", "line 2, column 4");
    }
    refused("a.properties", "a=1\r\nb=c:\\users\\hunter2", "line 2, column 5");
  }

  @Test
  void textThatOnlyResemblesJson_passes() {
    for (String text :
        List.of("", "{cipher}ab", "{0} items", "[::1]:80", "[0-9]", "[{0}]", "{a:1}", "{\"\0")) {
      Documents.check("value", null, text.getBytes(UTF_8));
    }
    Documents.check("template.txt", null, "{\"a\": %s}".getBytes(UTF_8));
    Documents.check("a.json", null, "{cipher}ab\n".getBytes(UTF_8));
  }

  @Test
  void successorOfJson_isCheckedIfItBeginsWithABracket() {
    byte[] before = "{\"max\":1}".getBytes(UTF_8);

    Documents.check("limits", before, "{0} items".getBytes(UTF_8));
    assertThatThrownBy(() -> Documents.check("limits", before, "{max:2}".getBytes(UTF_8)))
        .hasMessageContaining("line 1, column 2");
  }

  @Test
  void hostileDocument_exhaustsNeitherStackNorMemory() {
    StringBuilder bomb = new StringBuilder("a0: &a0 [x]\n");
    StringBuilder chain = new StringBuilder("a0: &a0 {x: 1}\n");
    for (int i = 1; i < 200; i++) {
      bomb.append("a" + i + ": &a" + i + " [" + ("*a" + (i - 1) + " ,").repeat(9) + "]\n");
      chain.append("a" + i + ": &a" + i + " {<<: *a" + (i - 1) + " }\n");
    }
    refused("a.yml", bomb + "*a199 : 1", "aliases");
    refused("a.yml", chain.toString(), "aliases");
    String longKey = "a: &a " + "x".repeat(50_000) + "\nb: &b [" + "*a ,".repeat(200) + "]\n";
    refused("a.yml", longKey + "c: &c [" + "*b ,".repeat(200) + "]\n*c : 1\n*c : 2", "aliases");
    refused("a.yml", "&a [*a ]", "aliases");
    refused("a.yml", "a: !!int " + "9".repeat(9_000), "too long");
    refused("a.yml", "[".repeat(50_000), "too deeply");
    refused("a.yml", "- ".repeat(50_000), "too deeply");
    refused("a.json", "[".repeat(50_000), "too deeply");
  }

  @Test
  @Tag("slow")
  void floodOfNodes_isNotParsedToItsEnd() {
    refused("a.yml", "[" + "a,".repeat(300_000) + "@", "too large");
  }

  private static void refused(String key, String text, String expected) {
    assertThatThrownBy(() -> Documents.check(key, null, text.getBytes(UTF_8)))
        .isInstanceOf(DocumentSyntaxException.class)
        .hasMessageContainingAll(key, expected)
        .hasMessageNotContaining("hunter2")
        .hasNoCause();
  }

  /** Spring's properties allow this spelling, but JSON does not. */
  @Test
  void dotInAName_isNoNesting() {
    assertThat(Documents.fieldsOf("{\"pool.size\": 1, \"pool\": {\"size\": 2}}".getBytes(UTF_8)))
        .contains(Map.of("\"pool.size\"", "1", "pool.size", "2"));
  }

  @Test
  void fieldsOfJson_areListed_unlessTheirNamesFillTheHeap() {
    String plain = "{'a': {'b': 1, 'c': null}, 'd': [], 'e': [[{'f': [1]}, {'g': 2}]]}";
    String wide = "{'%s': [%s1]}".formatted("x".repeat(40_000), "{'a': 1},".repeat(15_000));

    assertThat(Documents.fieldsOf(plain.replace('\'', '"').getBytes(UTF_8)))
        .contains(Map.of("a.b", "1", "d", "", "e", "", "e.f", "1", "e.g", "2"));
    assertThat(Documents.fieldsOf(wide.replace('\'', '"').getBytes(UTF_8))).isEmpty();
    assertThat(Documents.fieldsOf("a: 1".getBytes(UTF_8))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "a.yml | {db: {pool: 5}}",
        "a.properties | db.pool = 5",
        "a | {\"db\": {\"pool\": 5}}"
      })
  void valuesOfEachFormat_haveTheSameNames(String key, String text) {
    assertThat(Documents.valuesOf(key, text.getBytes(UTF_8))).isEqualTo(Map.of("db.pool", "5"));
  }
}
