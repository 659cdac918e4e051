package io.quorate.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Goal: whoever knows one command can guess the others. Method: rules for the names of all
 * commands.
 */
class GrammarTest {
  /** Each verb has one meaning. The summary of its command begins with one of these words. */
  private static final Map<String, String> VERBS =
      Map.of(
          "list", "List", "show", "Show", "get", "Print", "set", "Set", "add", "Add", "create",
          "Create", "delete", "Delete", "remove", "Remove");

  private static final List<String> SYNONYMS =
      List.of("ls", "rm", "del", "put", "info", "describe", "cat", "update", "new");

  private static List<CommandSpec> commands() {
    return CommandTree.commands().toList();
  }

  private static String commandOf(String line) {
    String[] args = (line + " --help").split(" ", -1);
    List<CommandLine> parsed = CommandTree.parser(args).parseArgs(args).asCommandLineList();
    return CommandTree.nameOf(parsed.get(parsed.size() - 1).getCommandSpec());
  }

  @Test
  void eachVerb_hasOneMeaning_andEachMeaningHasOneVerb() {
    assertThat(commands())
        .hasSizeGreaterThan(75)
        .allSatisfy(
            command -> {
              String first = command.usageMessage().header()[0].split(" ", 2)[0];
              assertThat(command.name()).matches("[a-z]+(-[a-z]+)?").isNotIn(SYNONYMS);
              assertThat(first)
                  .as(command.qualifiedName())
                  .isEqualTo(VERBS.getOrDefault(command.name(), first));
              if (command.parent().parent() != null
                  && List.of("List", "Add", "Create", "Delete", "Remove").contains(first)
                  && !command.name().equals("keygen")) {
                assertThat(command.name()).as(command.qualifiedName()).isEqualToIgnoringCase(first);
              }
            });
  }

  @Test
  void groups_areNounsInTheSingular_withOneLevelOfVerbs() {
    assertThat(commands())
        .filteredOn(command -> !command.subcommands().isEmpty())
        .isNotEmpty()
        .allSatisfy(
            group -> {
              assertThat(group.name()).doesNotEndWith("s");
              assertThat(group.parent().parent()).isNull();
              assertThat(group.subcommands())
                  .as(group.name())
                  .containsKey(group.name().equals("certificate") ? "issue" : "list");
            });
  }

  @ParameterizedTest
  @CsvSource({"list, ls", "delete, rm", "remove, rm", "remove, delete", "set, put"})
  void alias_worksWhereverItsVerbDoes_andNoHelpShowsIt(String verb, String alias) {
    assertThat(CommandTree.commands())
        .filteredOn(command -> command.name().equals(verb))
        .isNotEmpty()
        .allSatisfy(
            command -> {
              String name = CommandTree.nameOf(command);
              String group = name.substring(0, name.length() - verb.length());
              assertThat(commandOf(group + alias)).isEqualTo(name);
              for (String line : List.of(name, group)) {
                assertThat(CommandRun.of("", (line.strip() + " --help").strip().split(" ")).out())
                    .doesNotContainPattern(
                        "(?m)^  (%1$s|\\w+, %1$s)\\b|quorate %2$s%1$s\\b".formatted(alias, group));
              }
            });
  }

  @Test
  void eachOption_hasOneLongName_andEachLetterHasOneMeaning() {
    Map<String, Set<String>> meanings = new TreeMap<>();
    for (CommandSpec command : commands()) {
      for (OptionSpec option : command.options()) {
        assertThat(option.longestName()).as(command.qualifiedName()).matches("--[a-z]+(-[a-z]+)*");
        if (!option.hidden()) {
          assertThat(option.names())
              .as(command.qualifiedName())
              .filteredOn(name -> name.startsWith("--"))
              .hasSize(1);
        }
        meanings
            .computeIfAbsent(option.shortestName(), name -> new TreeSet<>())
            .add(option.longestName());
      }
    }
    assertThat(meanings.values()).allSatisfy(names -> assertThat(names).hasSize(1));
  }

  @ParameterizedTest
  @CsvSource({
    "lock list, locks",
    "lock show, who",
    "leader list, locks",
    "leader show, who",
    "leader depose, recall"
  })
  void guess_leadsToItsCommand(String guess, String command) {
    assertThat(CommandRun.of("", (guess + " --help").split(" ")).out())
        .startsWith("Usage: quorate " + command + " ");
  }

  @Test
  void version_isACommandToo() {
    assertThat(CommandRun.of("", "version").out())
        .isNotEmpty()
        .isEqualTo(CommandRun.of("", "--version").out());
  }
}
