package io.quorate.samples.compatibility;

import java.util.List;
import java.util.regex.Pattern;

/**
 * A page of the documentation.
 *
 * @param name its path in the checkout
 */
record Page(String name, String text) {
  private static final Pattern BLOCK = Pattern.compile("(?ms)^ *```(\\w*)\n(.*?)^ *```$");
  private static final Pattern SPAN = Pattern.compile("`([^`]+)`");

  /** Returns the code blocks whose language matches a regular expression. */
  List<String> blocks(String language) {
    return BLOCK
        .matcher(text)
        .results()
        .filter(block -> block.group(1).matches(language))
        .map(block -> block.group(2))
        .toList();
  }

  /** Returns the code in the prose and in the tables. */
  List<String> spans() {
    String prose = BLOCK.matcher(text).replaceAll("");
    return SPAN.matcher(prose).results().map(span -> span.group(1).replace('\n', ' ')).toList();
  }
}
