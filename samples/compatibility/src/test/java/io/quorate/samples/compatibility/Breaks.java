package io.quorate.samples.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * The list of deliberate breaks.
 *
 * @param steps the quote from the changelog for the name of each break
 */
record Breaks(Map<String, String> steps) {
  private static final String FILE = "samples/compatibility/breaks.txt";

  /** The first word of the name of a break. Each kind belongs to one check. */
  enum Kind {
    JAVA,
    PROPERTY,
    EXAMPLE,
    APPLICATION,
    PYTHON,
    NODE,
    SCRIPT,
    HTTP,
    COMMAND;

    String prefix() {
      return name().toLowerCase(Locale.ROOT) + " ";
    }
  }

  static Breaks listed() {
    return parse(Checkout.CURRENT.read(FILE));
  }

  static Breaks parse(String list) {
    Map<String, String> steps = new TreeMap<>();
    for (String line : list.lines().filter(it -> !it.isBlank() && !it.startsWith("#")).toList()) {
      String[] nameAndStep = line.split("\\|", 2);
      if (nameAndStep.length < 2
          || nameAndStep[1].isBlank()
          || List.of(Kind.values()).stream().noneMatch(kind -> line.startsWith(kind.prefix()))) {
        throw new IllegalArgumentException(
            "Expected 'KIND NAME | STEP' in %s, but found '%s'.".formatted(FILE, line));
      }
      steps.put(nameAndStep[0].strip(), oneLine(nameAndStep[1]));
    }
    return new Breaks(steps);
  }

  /** Returns the breaks whose step is not below a heading with the word "upgrade". */
  List<String> withoutAStepIn(String changelog) {
    StringBuilder upgrades = new StringBuilder();
    int level = Integer.MAX_VALUE;
    for (String section : changelog.replaceAll("(?s)```.*?```", "").split("(?m)^(?=#+ )")) {
      int depth = section.indexOf(' ');
      if (depth <= level) {
        level = section.matches("(?is)#[^\n]*upgrad.*") ? depth : Integer.MAX_VALUE;
      }
      if (level != Integer.MAX_VALUE) {
        upgrades.append(section);
      }
    }
    String text = oneLine(upgrades.toString());
    return steps.keySet().stream().filter(name -> !text.contains(steps.get(name))).toList();
  }

  private static String oneLine(String text) {
    return text.strip().replaceAll("\\s+", " ");
  }

  /**
   * Fails unless the list has exactly these breaks of one kind.
   *
   * @param found the reason for each name, which has no prefix
   */
  void assertExactly(Kind kind, Map<String, String> found) {
    List<String> problems = new ArrayList<>();
    new TreeMap<>(found)
        .forEach(
            (name, reason) -> {
              if (!steps.containsKey(kind.prefix() + name)) {
                problems.add("Broken: %s%s%n  %s%n".formatted(kind.prefix(), name, reason));
              }
            });
    for (String name : steps.keySet()) {
      if (name.startsWith(kind.prefix())
          && !found.containsKey(name.substring(kind.prefix().length()))) {
        problems.add("Listed, but not broken: %s%n".formatted(name));
      }
    }
    assertThat(problems)
        .withFailMessage(
            "%n%sRepair each break, or list it in %s with its step in the changelog.",
            String.join("", problems), FILE)
        .isEmpty();
  }
}
