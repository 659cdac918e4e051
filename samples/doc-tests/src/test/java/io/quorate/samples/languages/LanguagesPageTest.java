package io.quorate.samples.languages;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * The pages for other languages show or link to the files that the other tests here run. {@code
 * -Dquorate.test.jvmArgs=-Dquorate.rewrite=true} copies changed files into the page.
 */
class LanguagesPageTest {
  static final Path PAGE = Path.of("..", "..", "docs", "other-languages.md");

  private static final List<Path> PAGES =
      List.of(PAGE, PAGE.resolveSibling("python.md"), PAGE.resolveSibling("node.md"));

  private static final Pattern LINK = Pattern.compile("\\(\\.\\./samples/languages/(\\S+)\\)");
  private static final Pattern PROGRAM = Pattern.compile("```(python|js|ts|bash)\n");

  /** A link to a file, followed by a block with its content. */
  private static final Pattern LISTING = Pattern.compile(LINK + ":\n\n```\\w+\n((?s:.*?))```\n");

  @ParameterizedTest
  @FieldSource("PAGES")
  void eachProgramOfAPage_isAnUnchangedFile(Path file) throws IOException {
    String page = Files.readString(file);
    List<MatchResult> listings = LISTING.matcher(page).results().toList();
    StringBuilder expected = new StringBuilder();
    int copied = 0;
    for (MatchResult listing : listings) {
      expected.append(page, copied, listing.start(2));
      expected.append(Files.readString(Language.ROOT.resolve(listing.group(1))));
      copied = listing.end(2);
    }
    expected.append(page, copied, page.length());
    if (Boolean.getBoolean("quorate.rewrite")) {
      Files.writeString(file, expected);
    }

    assertThat(Files.readString(file)).isEqualTo(expected.toString());
    assertThat(PROGRAM.matcher(page).results()).hasSameSizeAs(listings);
  }

  @Test
  void pages_linkToEachFile() throws IOException {
    StringBuilder all = new StringBuilder();
    for (Path page : PAGES) {
      all.append(Files.readString(page));
    }
    Stream<Path> linked = LINK.matcher(all).results().map(it -> Language.ROOT.resolve(it.group(1)));

    try (Stream<Path> files = Files.walk(Language.ROOT, 2)) {
      assertThat(linked).hasSameElementsAs(files.filter(Files::isRegularFile).toList());
    }
  }
}
