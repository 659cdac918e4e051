package io.quorate.server.cli;

import io.quorate.server.cli.io.TextTable;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jline.utils.Levenshtein;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Explains an unknown command or option, and suggests the ones that the user may have meant. */
record Typos(HelpText help) {
  private static final int SUGGESTIONS_MAX = 3;

  /** Names from other tools, and the words for the same thing in our own commands. */
  private static final Map<String, List<String>> SYNONYMS =
      Map.of(
          "list", List.of("ls"),
          "ls", List.of("list"),
          "rm", List.of("remove"),
          "remove", List.of("rm"),
          "delete", List.of("rm", "remove"),
          "del", List.of("rm", "remove"),
          "cat", List.of("get"),
          "put", List.of("set"),
          "mkdir", List.of("create"));

  /**
   * Returns a message if the first word that a command did not accept is a command or an option.
   */
  Optional<String> explain(CommandLine line) {
    List<String> unmatched = line.getUnmatchedArguments();
    CommandSpec command = line.getCommandSpec();
    if (unmatched.isEmpty()) {
      return Optional.empty();
    }
    String word = unmatched.get(0);
    if (word.startsWith("-")) {
      String option = word.split("=", 2)[0]; // the value can be a secret
      return Optional.of(unknownOption(command, option));
    }
    return command.subcommands().isEmpty()
        ? Optional.empty()
        : Optional.of(unknownCommand(command, word));
  }

  private String unknownOption(CommandSpec command, String option) {
    if (help.inShell() && Cli.CONNECTION_OPTIONS.contains(option)) {
      return "Give " + option + " when you start the shell. Its commands share one session.";
    }
    List<String> names =
        command.options().stream()
            .filter(each -> !each.hidden())
            .map(each -> each.longestName().substring(2))
            .toList();
    List<String> near = nearest(option.replaceFirst("^--?", ""), names);
    return message("option", option, near.stream().map(name -> "--" + name));
  }

  private String unknownCommand(CommandSpec parent, String word) {
    if (parent.parent() == null
        && HelpText.GROUPS.stream().anyMatch(group -> group.commands().contains(word))) {
      return help.inShell()
          ? "'%s' does not work in the shell. Leave it, and run 'quorate %1$s'.".formatted(word)
          : "'%s' works only in 'quorate shell'.".formatted(word);
    }
    Stream<String> siblings =
        nearest(word, List.copyOf(parent.subcommands().keySet())).stream()
            .map(name -> parent.qualifiedName() + " " + name);
    Stream<String> below =
        parent.subcommands().values().stream()
            .filter(each -> each.getSubcommands().containsKey(word))
            .map(each -> each.getCommandSpec().qualifiedName() + " " + word);
    return message("command", word, Stream.concat(siblings, below).map(help::typed));
  }

  private static List<String> nearest(String word, List<String> names) {
    List<String> synonyms =
        SYNONYMS.getOrDefault(word, List.of()).stream().filter(names::contains).toList();
    if (!synonyms.isEmpty()) {
      return synonyms;
    }
    int allowed = word.length() <= 4 ? 1 : 2;
    int best = names.stream().mapToInt(name -> Levenshtein.distance(word, name)).min().orElse(0);
    return names.stream()
        .filter(
            name ->
                Levenshtein.distance(word, name) <= Math.min(best, allowed)
                    || (word.length() > 2 && name.startsWith(word)))
        .sorted(
            Comparator.comparing((String name) -> Levenshtein.distance(word, name))
                .thenComparing(name -> name))
        .toList();
  }

  private static String message(String kind, String word, Stream<String> suggestions) {
    List<String> shown = suggestions.limit(SUGGESTIONS_MAX).toList();
    return "Unknown %s '%s'.".formatted(kind, TextTable.printable(word))
        + (shown.isEmpty() ? "" : " Did you mean '" + String.join("' or '", shown) + "'?");
  }
}
