package io.quorate.server.cli;

import io.quorate.server.cli.command.ClientOptions;
import io.quorate.server.cli.command.Traits;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
 *
 * @param inShell whether the reader types commands without the word "quorate"
 */
record HelpText(boolean inShell) {

  static final List<String> SHELL_EXAMPLES =
      List.of(
          "locks                      # list all locks and their holders",
          "cd /config                 # other paths can then be relative",
          "config set limit 100       # store a value with its history",
          "list ..                    # Tab completes commands and paths");

  /** Makes a command and all commands below it use this layout. */
  void applyTo(CommandLine line) {
    line.setHelpSectionKeys(List.of("all"));
    line.getHelpSectionMap().put("all", this::render);
    line.getCommandSpec()
        .usageMessage()
        .abbreviateSynopsis(true)
        .synopsisSubcommandLabel("COMMAND");
    line.getSubcommands().values().forEach(this::applyTo);
  }

  /** Returns a command line as the reader would type it. */
  String typed(String commandLine) {
    return inShell ? commandLine.replaceFirst("^quorate ", "") : commandLine;
  }

  private String render(Help help) {
    List<String> sections = help.commandSpec().parent() == null ? overview(help) : page(help);
    return sections.stream().filter(text -> !text.isEmpty()).collect(Collectors.joining("\n"));
  }

  private List<String> overview(Help help) {
    CommandSpec root = help.commandSpec();
    List<String> sections = new ArrayList<>();
    sections.add(
        section("Examples", inShell ? SHELL_EXAMPLES : List.of(root.usageMessage().footer())));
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
    sections.add(
        "Run '%s' for the examples and options of a command.\n"
            .formatted(typed("quorate help COMMAND")));
    return sections;
  }

  private List<String> page(Help help) {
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
        usage + typed(help.synopsis(usage.length())),
        help.description(),
        section("Examples", examples(command)),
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
        section(
            "Shared options (see '%s')".formatted(typed("quorate help")),
            List.of(String.join(", ", shared))));
  }

  /** The shell has no redirections, and its commands cannot choose servers or credentials. */
  private List<String> examples(CommandSpec command) {
    return Stream.of(command.usageMessage().footer())
        .filter(
            line ->
                !inShell
                    || Stream.concat(Stream.of(">"), ClientOptions.CONNECTION.stream())
                        .noneMatch(line::contains))
        .map(this::typed)
        .toList();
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
