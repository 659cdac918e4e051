package io.quorate.recipes.config.internal.format;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LineMergeTest {
  private static Optional<String> merge(String key, String base, String ours, String theirs) {
    return LineMerge.of(key, bytes(base), bytes(ours), bytes(theirs))
        .map(it -> new String(it, UTF_8).replace('\n', ';'));
  }

  private static byte[] bytes(String lines) {
    return lines.replace(';', '\n').getBytes(UTF_8);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a.txt | a;b;c       | A;b;c            | a;b;C     | A;b;C
          a.txt | a;b         | A;b              | a;B       | A;B
          a.txt | a;b;c       | a;B;c;d          | a;B;c     | a;B;c;d
          a.txt | a;b         | A;b              | X;b       |
          a.txt | a;b         | a;x;b            | a;y;b     |
          a.txt | a;b;c       | a;b;x;c          | a;c       |
          a.txt | a;b;c;d     | a;b;x;c;d        | a;d       |
          a.yml | a: 1;b: 2   | a: 1;b: 2;c: 3   | a: 1;b: 0 | a: 1;b: 0;c: 3
          a.yml | a: 1;b: 2   | a: 1;b: 2;c: 3   | a: 1      | a: 1;c: 3
          a.yml | a: 1;b: 2   | a: 1;c: 3;b: 2   | a: 1;b: 0 | a: 1;c: 3;b: 0
          a.yml | a:; x: 1;b:; y: 1 | a:; x: 1;b:; y: 1; z: 1 | a:; x: 1 |
          a.yml | a: 1;b: 2;c: 3 | d: 4;a: 1;b: 2;c: 3 | a: 1;b: 2;c: 3;d: 5 |
          """)
  void merge_hasBothChanges_orConflicts(
      String key, String base, String ours, String theirs, String expected) {
    assertThat(merge(key, base, ours, theirs)).isEqualTo(Optional.ofNullable(expected));
    assertThat(merge(key, base, theirs, ours)).isEqualTo(Optional.ofNullable(expected));
  }

  @Test
  void changesOfDifferentKeys_alwaysMerge() {
    SplittableRandom dice = new SplittableRandom(1);
    for (int round = 0; round < 300; round++) {
      List<StringBuilder> texts = Stream.generate(StringBuilder::new).limit(4).toList();
      for (int key = 0; key < 12; key++) {
        int changer = dice.nextInt(4);
        String old = "k" + key + ": ö\r;";
        String next = "k" + key + ": new\r;";
        texts.get(0).append(old);
        texts.get(1).append(changer == 1 ? next : old);
        texts.get(2).append(changer == 2 ? next : old);
        texts.get(3).append(changer == 1 || changer == 2 ? next : old);
      }
      List<String> all = texts.stream().map(String::valueOf).toList();
      assertThat(merge("a.yml", all.get(0), all.get(1), all.get(2))).contains(all.get(3));
    }
  }
}
