package io.quorate.spring.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.recipes.config.DocumentSyntaxException;
import io.quorate.recipes.config.internal.format.Documents;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.PropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;

/**
 * Goal: a document can be stored exactly if Spring Boot can load it. Method: gives all pairs of
 * some awkward lines to both, in several encodings.
 */
@Tag("slow")
class DocumentSyntaxTest {
  @Test
  void yaml() {
    compare(
        new YamlPropertySourceLoader(),
        "|\uFEFFa: ä|a: 1|'a': 2|---|--- {a: 1}|...|text|- 1|  b: 2|\tb: 2|c:|# c|~: 1|1: x|on: x"
            + "|yes: x|d: 2026-13-45|e: @v@|f: {cipher}x|g: '{cipher}x'|h: {{x}}|i: &i {a: 1}"
            + "|<<: *i|j: !x 1|k: !!int x|l: \"\\u12\"|m: ${a:b}|n: ._|o: !!set {a}|p: \7"
            + "|q: !!java.io.File x|r: ["
            + "*i ,".repeat(60)
            + "]");
  }

  @Test
  void properties() {
    compare(
        new PropertiesPropertySourceLoader(),
        "|\uFEFFa=ä|a=1|a|=|#---|# see c:\\users| ! see c:\\users|\uFEFF# see c:\\users|a=\\|\\"
            + "|a=\\\r|a=\\\\|# comment \\|a=\\u00e4|a=\\u00|a=\\u00\\|e4|\\ux=1|a=\\\\users"
            + "|a[]=1,\\u|a=#\\u");
  }

  private static void compare(PropertySourceLoader loader, String pieces) {
    List<String> lines = List.of(pieces.split("\\|", -1));
    List<String> differences = new ArrayList<>();
    for (String first : lines) {
      for (Charset charset : List.of(ISO_8859_1, UTF_16, UTF_16LE)) {
        if (charset.equals(UTF_16LE) && loader instanceof PropertiesPropertySourceLoader) {
          continue; // Without a mark, Spring Boot would load nonsense.
        }
        if (!agree(loader, first.getBytes(charset))) {
          differences.add(first + " in " + charset);
        }
      }
      lines.stream()
          .map(second -> first + "\n" + second)
          .filter(text -> !agree(loader, text.getBytes(UTF_8)))
          .forEach(differences::add);
    }
    assertThat(differences).isEmpty();
  }

  private static boolean agree(PropertySourceLoader loader, byte[] data) {
    String key = "shop." + loader.getFileExtensions()[0];
    Snapshot.Value value = new Snapshot.Value(new String(data, ISO_8859_1), false);
    Throwable theirs = catchThrowable(() -> loader.load(key, new ZnodeResource(key, value)));
    Throwable ours = catchThrowable(() -> Documents.check(key, null, data));
    return theirs == null ? ours == null : ours instanceof DocumentSyntaxException;
  }
}
