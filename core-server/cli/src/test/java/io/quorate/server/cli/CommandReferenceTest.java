package io.quorate.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.command.Traits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Compares the first example and the reference on the page with the commands, or writes them. */
class CommandReferenceTest {
  private static final Path PAGE = Path.of("../../docs/operations/command-line.md");
  private static final String BEGIN = "<!-- Generated from here by CommandReferenceTest. -->\n";
  private static final String REWRITE =
      "To write it: mvn test -pl core-server/cli -am -Dtest=CommandReferenceTest"
          + " -Dsurefire.failIfNoSpecifiedTests=false"
          + " -Dquorate.test.jvmArgs=-Dquorate.rewrite=true";

  private final CommandLine parser = CommandTree.parser();
  private final StringBuilder text = new StringBuilder();

  /** The command {@code config delete} has the options of a release, and no others. */
  private final List<String> releaseOptions =
      CommandTree.ownOptions(
              parser.getSubcommands().get("config").getSubcommands().get("delete").getCommandSpec())
          .stream()
          .map(option -> code(option.longestName()))
          .toList();

  @Test
  void page_listsEachCommand() throws IOException {
    CommandSpec quorate = parser.getCommandSpec();
    String page = Files.readString(PAGE);
    text.append("# The command line\n\n```sh\n")
        .append(String.join("\n", quorate.usageMessage().footer()))
        .append(page, page.indexOf("\n```\n"), page.indexOf(BEGIN))
        .append(BEGIN);
    for (Traits.Group group : Traits.Group.values()) {
      table("Commands: " + group.title(), "Command", "Purpose", "Options");
      parser.getSubcommands().values().stream()
          .map(CommandLine::getCommandSpec)
          .filter(command -> Commands.traitsOf(command).group() == group)
          .flatMap(CommandReferenceTest::leaves)
          .forEach(this::describeCommand);
    }
    text.append("\n### Release options\n\n")
        .append(String.join(",\n", releaseOptions))
        .append('\n');
    table("Shared options", "Option", "Meaning");
    for (OptionSpec option : CommandTree.ownOptions(quorate)) {
      row(code(CommandTree.usageOf(option)), String.join(" ", option.description()));
    }
    table("Exit codes", "Code", "Meaning");
    quorate.usageMessage().exitCodeList().forEach((code, meaning) -> row(code.strip(), meaning));

    if (Boolean.getBoolean("quorate.rewrite")) {
      Files.writeString(PAGE, text);
    }
    assertThat(PAGE).as(REWRITE).hasContent(text.toString());
  }

  /** Returns the subcommands of a command, or the command itself if it has none. */
  private static Stream<CommandSpec> leaves(CommandSpec command) {
    return command.subcommands().isEmpty()
        ? Stream.of(command)
        : command.subcommands().keySet().stream()
            .sorted()
            .flatMap(name -> leaves(command.subcommands().get(name).getCommandSpec()));
  }

  private void describeCommand(CommandSpec command) {
    List<String> synopsis = new ArrayList<>(List.of(CommandTree.nameOf(command)));
    List<String> optional = new ArrayList<>();
    for (OptionSpec option : CommandTree.ownOptions(command)) {
      // picocli calls each of several alternatives required.
      if (option.required() && option.group() == null) {
        synopsis.add(option.longestName() + " " + option.paramLabel());
      } else {
        optional.add(code(option.longestName()));
      }
    }
    command.positionalParameters().forEach(parameter -> synopsis.add(usage(parameter)));
    if (optional.containsAll(releaseOptions)) {
      optional.removeAll(releaseOptions);
      optional.add("[release options](#release-options)");
    }
    row(
        code(String.join(" ", synopsis)),
        String.join(" ", command.usageMessage().header()),
        String.join(", ", optional));
  }

  private static String usage(PositionalParamSpec parameter) {
    String label = parameter.paramLabel();
    if (parameter.hideParamSyntax()) {
      return label;
    }
    String usage = (label.equals("COMMAND") ? "-- " : "") + label;
    String repeated = parameter.isMultiValue() ? usage + "..." : usage;
    return parameter.required() ? repeated : "[" + repeated + "]";
  }

  private void table(String title, String... columns) {
    text.append("\n### ").append(title).append("\n\n");
    row(columns);
    text.append('|').append(" --- |".repeat(columns.length)).append('\n');
  }

  private void row(String... cells) {
    text.append('|');
    for (String cell : cells) {
      String escaped = cell.replace("|", "\\|").replace("%n", " ").replace("%%", "%");
      text.append(escaped.isEmpty() ? "" : " " + escaped).append(" |");
    }
    text.append('\n');
  }

  private static String code(String plain) {
    return "`" + plain + "`";
  }
}
