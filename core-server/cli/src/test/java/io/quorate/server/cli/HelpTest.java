package io.quorate.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.server.cli.command.PathArguments;
import io.quorate.server.cli.io.ExitCodes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jline.reader.impl.DefaultParser;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParseResult;

/** Goal: rules for the help and the arguments hold for every command. Method: the parser alone. */
class HelpTest {

  /** Returns the commands of both modes, with their subcommands. */
  private static List<CommandSpec> commands() {
    List<CommandSpec> all = new ArrayList<>(CommandTree.commands(false).toList());
    List<String> names = all.stream().map(CommandSpec::qualifiedName).toList();
    CommandTree.commands(true)
        .filter(each -> !names.contains(each.qualifiedName()))
        .forEach(all::add);
    return all;
  }

  /** Returns the arguments of an example, without its comment and its redirection. */
  private static List<String> words(String example) {
    List<String> words =
        new DefaultParser().parse(example.split(" [#<>]", 2)[0].strip(), 0).words();
    assertThat(words).startsWith("quorate");
    return words.subList(1, words.size());
  }

  private static ParseResult parse(List<String> words) {
    String[] args = words.toArray(String[]::new);
    CommandLine line = CommandTree.parser(false, args);
    return (line.getSubcommands().containsKey(args[0]) ? line : CommandTree.parser(true, args))
        .parseArgs(args);
  }

  @Test
  void everyCommand_hasASummaryAndExamplesThatParse() {
    for (CommandSpec command : commands()) {
      assertThat(command.usageMessage().header()).as(command.qualifiedName()).hasSize(1);
      assertThat(command.usageMessage().footer())
          .as(command.qualifiedName())
          .isNotEmpty()
          .allSatisfy(
              example -> assertThat(example + " ").startsWith(command.qualifiedName() + " "))
          .allSatisfy(example -> parse(words(example)));
    }
    assertThat(CommandTree.parser(false).getCommandSpec().usageMessage().footer())
        .allSatisfy(example -> parse(words(example)));
    assertThat(HelpText.SHELL_EXAMPLES).allSatisfy(example -> parse(words("quorate " + example)));
  }

  @Test
  void help_beginsWithExamples_andFitsIntoEightyColumns() {
    String help = CommandRun.of("", "--help").out();

    assertThat(help)
        .startsWith("Examples:\n  quorate demo")
        .contains("\nLocks and leaders:\n  lock ");
    assertThat(help.lines()).allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(80));
    assertThat(CommandRun.of("", "help").out()).isEqualTo(help);
    assertThat(CommandRun.of("", "help", "config", "set").out())
        .startsWith("Usage: quorate config set ")
        .contains("\nExamples:\n  quorate config set ", "--file", "--connect");
    assertThat(CommandRun.of("", "queue").err()).contains("\nCommands:\n  add ");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          statu                          | Unknown command 'statu'. Did you mean 'status'
          help statu                     | Did you mean 'status'
          confg set /a                   | Did you mean 'config'
          config wacth /a --file f       | Did you mean 'watch'
          ls --recusive                  | Unknown option '--recusive'. Did you mean '--recursive'?
          who --jsno                     | Did you mean '--json'?
          --conect a:1 ls                | Did you mean '--connect'?
          get /a --auht=digest:a:secret  | Unknown option '--auht'. Did you mean '--auth'
          xyzzy                          | Unknown command 'xyzzy'.
          cd /a                          | 'cd' works only in 'quorate shell'.
          """)
  void typo_getsASuggestion(String line, String message) {
    CommandRun run = CommandRun.of("", line.split(" "));

    assertThat(run.err()).hasLineCount(2).contains(message).doesNotContain("secret");
    assertThat(run.exitCode()).isEqualTo(ExitCodes.USAGE);
  }

  /** Puts each form of a path into an example of each command that takes one. */
  @Test
  void everyPath_canBeRelativeInTheShell_andEndWithASlashUnlessDataIsAtRisk() {
    List<String> refusing = new ArrayList<>();
    int checked = 0;
    for (CommandSpec command : commands()) {
      List<PositionalParamSpec> parameters = command.positionalParameters();
      assertThat(parameters.stream().skip(1)).noneMatch(PathArguments::isPath);
      if (parameters.isEmpty() || !PathArguments.isPath(parameters.get(0))) {
        continue;
      }
      List<String> example =
          Stream.of(command.usageMessage().footer())
              .map(HelpTest::words)
              .filter(words -> words.stream().anyMatch(word -> word.startsWith("/")))
              .findFirst()
              .orElse(words(command.qualifiedName() + " /path"));
      assertThat(resolved(example, new PathArguments("/a/c"), "./../b")).isEqualTo("/a/b");
      try {
        assertThat(resolved(example, new PathArguments(null), "/a/b/")).isEqualTo("/a/b");
      } catch (CommandLine.ParameterException e) {
        refusing.add(CommandTree.nameOf(command));
      }
      checked++;
    }
    assertThat(refusing)
        .containsExactlyInAnyOrder(
            "delete",
            "set",
            "set-acl",
            "import",
            "config set",
            "config delete",
            "config rollback",
            "config purge",
            "config approve",
            "config abort",
            "config adopt",
            "config policy",
            "queue delete",
            "break",
            "quota set",
            "quota delete");
    assertThat(checked).isGreaterThan(30);
  }

  private static String resolved(List<String> example, PathArguments paths, String typed) {
    List<String> words = new ArrayList<>(example);
    words.set(
        words.indexOf(
            words.stream().filter(word -> word.startsWith("/")).findFirst().orElseThrow()),
        typed);
    ParseResult parsed = parse(words);
    paths.resolveAll(parsed);
    List<CommandLine> commands = parsed.asCommandLineList();
    return commands
        .get(commands.size() - 1)
        .getCommandSpec()
        .positionalParameters()
        .get(0)
        .getValue();
  }

  @ParameterizedTest
  @CsvSource({
    ",a,a",
    ",/a/..,/a/..",
    ",/,/",
    "/a,'',''",
    "/a,/b//,/b//",
    "/a,../..,/",
    "/a,.,/a",
    "/,b,/b"
  })
  void path_isResolved_unlessItMayBeAMistake(String directory, String typed, String expected) {
    assertThat(new PathArguments(directory).resolve(typed)).isEqualTo(expected);
  }

  @CommandLine.Command(name = "new")
  static final class NewCommand {
    @CommandLine.Parameters(paramLabel = "PATH")
    String path = "";
  }

  @ParameterizedTest
  @ValueSource(strings = {"/a/", ".", "b/.."})
  void commandThatDeclaresNothing_refusesAPathWithoutAName(String path) {
    ParseResult parsed = new CommandLine(new NewCommand()).parseArgs(path);

    assertThatThrownBy(() -> new PathArguments("/a").resolveAll(parsed))
        .hasMessageContaining("does not end with a name");
  }
}
