package io.quorate.server.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: no text can make a regular expression of the product hang or overflow the stack. Method:
 * finds the expressions in the sources, repeats pieces of each one to make long texts, and counts
 * how often the matcher reads a character.
 */
@Tag("slow")
class RegularExpressionsTest {
  private static final List<String> MODULES = List.of("core-client", "core-server", "recipes");
  private static final int REPEATS = 300;
  private static final int READS_PER_CHAR_MAX = 64;

  /** These see only options and files of the operator. */
  private static final Set<String> TRUSTED = Set.of("\\s*,\\s*");

  private static final String LITERAL = "\"(?:[^\"\\\\]++|\\\\.)*+\"";
  private static final String PART = "(?:" + LITERAL + "|[A-Z_]++\\b(?![a-z.]))";
  private static final Pattern CALL =
      Pattern.compile(
          "(?:(\\w+)"
              + " =\\s*+)?(Pattern\\.compile|(?<!query)\\.matches|\\.split|\\.replaceAll|\\.replaceFirst)"
              + "\\(\\s*+(%s(?:\\s*+\\+\\s*+%s)*+)".formatted(PART, PART));

  /**
   * @param searches whether the expression is tried at each position of a text
   */
  private record Expression(String file, String regex, boolean searches) {}

  @Test
  void everyExpression_needsLinearTimeAndLittleStack() throws IOException {
    List<Expression> expressions = new ArrayList<>();
    for (String module : MODULES) {
      try (Stream<Path> files = Files.walk(Path.of("../..", module))) {
        for (Path file : files.filter(RegularExpressionsTest::isMainSource).toList()) {
          expressions.addAll(expressionsIn(file));
        }
      }
    }

    assertThat(expressions).hasSizeGreaterThan(50);
    assertThat(expressions.stream().filter(one -> !TRUSTED.contains(one.regex())))
        .flatMap(one -> problemsOf(one).stream().limit(1).toList())
        .isEmpty();
  }

  @Test
  void check_findsBacktrackingAndRecursion() {
    assertThat(problemsOf(new Expression("", "[^:]+:[ 0-9]+\\s*;", false))).isNotEmpty();
    assertThat(problemsOf(new Expression("", "\\s+$", true))).isNotEmpty();
    assertThat(problemsOf(new Expression("", "(a|bc)*", false))).isNotEmpty();
  }

  private static boolean isMainSource(Path file) {
    String path = file.toString().replace('\\', '/');
    return path.contains("/src/main/java/") && path.endsWith(".java");
  }

  private static List<Expression> expressionsIn(Path file) throws IOException {
    String source = Files.readString(file);
    List<Expression> found = new ArrayList<>();
    for (MatchResult call : CALL.matcher(source).results().toList()) {
      String regex =
          Pattern.compile(PART)
              .matcher(call.group(3))
              .results()
              .map(MatchResult::group)
              .map(part -> part.startsWith("\"") ? unquoted(part) : "x")
              .collect(Collectors.joining());
      boolean searches =
          switch (call.group(2)) {
            case ".matches" -> false;
            case "Pattern.compile" -> call.group(1) == null || isSearchedFor(call.group(1), source);
            default -> true;
          };
      found.add(new Expression(String.valueOf(file.getFileName()), regex, searches));
    }
    return found;
  }

  /** Whether the source uses a pattern to search, at once or through a variable. */
  private static boolean isSearchedFor(String name, String source) {
    String search = "\\.(find|results|replace|split)";
    String atOnce = name + "(\\.matcher\\(.*)?" + search;
    String later = "\\b(?<matcher>\\w+) = " + name + "\\.matcher\\((?s:.*)\\k<matcher>" + search;
    return Pattern.compile(later + "|" + atOnce).matcher(source).find();
  }

  private static String unquoted(String literal) {
    return literal.substring(1, literal.length() - 1).translateEscapes();
  }

  private static List<String> problemsOf(Expression expression) {
    Pattern pattern = Pattern.compile(expression.regex());
    Set<String> pieces = new LinkedHashSet<>(List.of("a", "1", " ", "\n", "/", ".", ":", ","));
    pieces.addAll(
        List.of(expression.regex().split("(\\\\[a-zA-Z]|\\{.*?}|[\\\\()\\[\\]|*+?^$])+")));
    pieces.remove("");
    List<String> starts = new ArrayList<>(List.of(""));
    pieces.forEach(piece -> starts.addAll(List.of(piece, "a" + piece)));
    for (String start : starts) {
      for (String piece : pieces) {
        Matcher matcher = pattern.matcher(new CountedText(start + piece.repeat(REPEATS) + "\0"));
        try {
          var unused = expression.searches() ? matcher.results().count() > 0 : matcher.matches();
        } catch (IllegalStateException e) {
          return List.of(
              "%s %s for \"%s\" and many \"%s\""
                  .formatted(expression, e.getMessage(), start, piece));
        }
      }
    }
    return List.of();
  }

  /** A text that stops a matcher that reads too much, or whose stack grows with the text. */
  private static final class CountedText implements CharSequence {
    private final String text;
    private long reads;
    private boolean hasReachedTheEnd;

    CountedText(String text) {
      this.text = text;
    }

    @Override
    public char charAt(int index) {
      if (++reads > (long) READS_PER_CHAR_MAX * text.length()) {
        throw new IllegalStateException("needs more than linear time");
      }
      if (index == text.length() - 2 && !hasReachedTheEnd) {
        hasReachedTheEnd = true;
        if (new Throwable().getStackTrace().length > REPEATS) {
          throw new IllegalStateException("needs a stack as deep as the text is long");
        }
      }
      return text.charAt(index);
    }

    @Override
    public int length() {
      return text.length();
    }

    @Override
    public CharSequence subSequence(int start, int end) {
      return text.subSequence(start, end);
    }

    @Override
    public String toString() {
      return text;
    }
  }
}
