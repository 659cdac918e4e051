package io.quorate.server.cli;

import io.quorate.server.cli.command.Traits;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Lays out the help. In the annotation of a command, {@code header} is its summary in lists, and
 * each line of {@code footer} is an example.
 *
 * <p>A method reference to a class of picocli would keep that class out of the archive of {@code
 * bin/archive-classes}, so this class uses lambdas.
 */
final class HelpText {
  private HelpText() {}

  /** Makes a command and all commands below it use this layout. */
  static void applyTo(CommandLine line) {
    line.setHelpSectionKeys(List.of("all"));
    line.getHelpSectionMap().put("all", HelpText::render);
    line.getCommandSpec()
        .usageMessage()
        .abbreviateSynopsis(true)
        .synopsisSubcommandLabel("COMMAND");
    line.getSubcommands().values().forEach(HelpText::applyTo);
  }

  private static String render(Help help) {
    List<String> sections = help.commandSpec().parent() == null ? overview(help) : page(help);
    return sections.stream().filter(text -> !text.isEmpty()).collect(Collectors.joining("\n"));
  }

  private static List<String> overview(Help help) {
    CommandSpec root = help.commandSpec();
    List<String> sections = new ArrayList<>();
    sections.add(examples(root));
    for (Traits.Group group : Traits.Group.values()) {
      List<String> names =
          root.subcommands().values().stream()
              .filter(line -> Commands.traitsOf(line.getCommandSpec()).group() == group)
              .map(line -> line.getCommandName())
              .distinct()
              .toList();
      sections.add(section(group.title(), summaries(root, names)));
    }
    sections.add("Options of all commands:\n" + options(help, option -> true));
    sections.add("Run 'quorate help COMMAND' for the examples and options of a command.\n");
    return sections;
  }

  private static List<String> page(Help help) {
    CommandSpec command = help.commandSpec();
    String usage = "Usage: ";
    String parameters =
        help.parameterList(
            command.positionalParameters().stream()
                .filter(parameter -> parameter.description().length > 0)
                .toList());
    String arguments = parameters + options(help, option -> !option.inherited());
    List<String> shared =
        command.options().stream()
            .filter(option -> option.inherited() && !option.usageHelp())
            .map(option -> option.longestName())
            .sorted()
            .toList();
    return List.of(
        usage + help.synopsis(usage.length()),
        help.description(),
        examples(command),
        section(
            "Commands",
            summaries(
                command,
                command.subcommands().values().stream()
                    .map(line -> line.getCommandName())
                    .distinct()
                    .sorted()
                    .toList())),
        arguments.isEmpty() ? "" : "Arguments:\n" + arguments,
        section("Shared options (see 'quorate help')", List.of(String.join(", ", shared))));
  }

  private static String examples(CommandSpec command) {
    return section("Examples", List.of(command.usageMessage().footer()));
  }

  private static List<String> summaries(CommandSpec parent, List<String> names) {
    return names.stream()
        .map(parent.subcommands()::get)
        .filter(Objects::nonNull)
        .map(line -> line.getCommandSpec())
        .map(
            command ->
                "%-12s %s"
                    .formatted(command.name(), String.join(" ", command.usageMessage().header())))
        .toList();
  }

  private static String options(Help help, Predicate<OptionSpec> wanted) {
    return help.optionListExcludingGroups(
        help.commandSpec().options().stream()
            .filter(option -> !option.hidden() && wanted.test(option))
            .sorted(Comparator.comparing((OptionSpec option) -> option.longestName()))
            .toList());
  }

  private static String section(String title, List<String> lines) {
    return lines.isEmpty() ? "" : title + ":\n" + String.join("\n", lines).indent(2);
  }
}
