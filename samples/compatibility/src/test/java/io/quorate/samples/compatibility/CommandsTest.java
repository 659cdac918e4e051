package io.quorate.samples.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.CommandTree;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** This build has each command and option of the older pages, and requires no further argument. */
@Tag("programs")
class CommandsTest {
  private static final Pattern ROW = Pattern.compile("(?m)^\\| `([a-z][^`]*)` \\|.*");
  private static final Pattern OPTION = Pattern.compile("(?<=[ `])--?[a-zA-Z][a-z0-9-]*");

  /** A call ends where the shell takes over, or where the words of another program begin. */
  private static final Pattern CALL = Pattern.compile("(?<![\\w.-])quorate ([a-z][^|&;#()<>\n]*)");

  /** A row of the reference, with the options from all pages. */
  private record Command(String synopsis, Set<String> options) {}

  private final Checkout older = Checkout.older();

  @Test
  void shownCommands_areCompatible() {
    Map<String, Command> shown = reference();
    addOptionsOfExamples(shown);
    assertThat(shown.get("config apply").options()).contains("--root", "--dry-run", "-m");
    assertThat(shown.get("get").options()).contains("--token-file");
    Map<String, CommandSpec> current =
        CommandTree.commands().collect(Collectors.toMap(CommandTree::nameOf, spec -> spec));

    Map<String, String> broken = new TreeMap<>();
    shown.forEach(
        (name, command) -> {
          if (current.containsKey(name)) {
            compare(name, command, current.get(name), broken);
          } else {
            broken.put(name, "The command does not exist.");
          }
        });
    Breaks.listed().assertExactly(Breaks.Kind.COMMAND, broken);
  }

  private static void compare(
      String name, Command before, CommandSpec now, Map<String, String> broken) {
    for (String option : before.options()) {
      if (!now.optionsMap().containsKey(option)) {
        broken.put(name + " " + option, "The option does not exist.");
      }
    }
    for (OptionSpec option : now.options()) {
      if (option.required()
          && option.group() == null
          && options(before.synopsis()).stream().noneMatch(List.of(option.names())::contains)) {
        broken.put(name + " " + option.longestName(), "The option is now required.");
      }
    }
    String arguments = before.synopsis().substring(name.length()).replaceAll("--\\S+ \\S+|-- ", "");
    long least = count(arguments.replaceAll("\\[.*]", ""));
    List<PositionalParamSpec> parameters = now.positionalParameters();
    if (parameters.stream().filter(PositionalParamSpec::required).count() > least
        || (parameters.stream().noneMatch(PositionalParamSpec::isMultiValue)
            && parameters.size() < count(arguments))) {
      broken.put(name, "It does not take the arguments of '" + before.synopsis() + "'.");
    }
  }

  private static long count(String arguments) {
    return Pattern.compile("\\S+").matcher(arguments).results().count();
  }

  private Map<String, Command> reference() {
    String page = older.read("docs/operations/command-line.md");
    Map<String, Command> commands = new TreeMap<>();
    for (MatchResult row :
        ROW.matcher(between(page, "## Reference", "### Release options")).results().toList()) {
      Set<String> options = new TreeSet<>(options(" " + row.group(1)));
      options.addAll(options(row.group().replaceFirst(".*\\|(?=.*\\|)", "")));
      if (row.group().contains("[release options]")) {
        options.addAll(options(between(page, "### Release options", "### Shared options")));
      }
      String name = row.group(1).replaceFirst(" [^a-z].*", "");
      commands.put(name, new Command(row.group(1), options));
    }
    // The page does not say which commands connect, so one of them stands for all.
    between(page, "### Shared options", "### Exit codes")
        .lines()
        .filter(line -> line.startsWith("| `--"))
        .forEach(line -> commands.get("get").options().add(options(line).get(0)));
    return commands;
  }

  private void addOptionsOfExamples(Map<String, Command> commands) {
    List<String> code = new ArrayList<>();
    for (Page page : older.userPages()) {
      code.addAll(page.blocks("|sh|text|console"));
      code.addAll(page.spans());
    }
    for (MatchResult call :
        CALL.matcher(String.join("\n", code).replace("\\\n", " ")).results().toList()) {
      String words = call.group(1).replaceAll("\".*?\"|'.*?'", "").split(" -- ", 2)[0] + " ";
      commands.keySet().stream()
          .filter(name -> words.startsWith(name + " "))
          .max(Comparator.comparing(String::length))
          .ifPresent(name -> commands.get(name).options().addAll(options(words)));
    }
  }

  private static List<String> options(String text) {
    return OPTION.matcher(text).results().map(MatchResult::group).toList();
  }

  private static String between(String text, String first, String last) {
    return text.substring(text.indexOf(first), text.indexOf(last));
  }
}
