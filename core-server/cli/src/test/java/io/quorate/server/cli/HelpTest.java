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
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParseResult;

/** Goal: rules for the help and the arguments hold for every command. Method: the parser alone. */
class HelpTest {

  /** Returns the arguments of an example, without its comment and its redirection. */
  private static List<String> words(String example) {
    List<String> words =
        new DefaultParser().parse(example.split(" [#<>]", 2)[0].strip(), 0).words();
    assertThat(words).startsWith("quorate");
    return words.subList(1, words.size());
  }

  private static ParseResult parse(List<String> words) {
    String[] args = words.toArray(String[]::new);
    return CommandTree.parser(args).parseArgs(args);
  }

  @Test
  void everyCommand_hasASummaryAndExamplesThatParse() {
    for (CommandSpec command : CommandTree.commands().toList()) {
      assertThat(command.usageMessage().header()).as(command.qualifiedName()).hasSize(1);
      assertThat(command.usageMessage().footer())
          .as(command.qualifiedName())
          .isNotEmpty()
          .allSatisfy(
              example -> assertThat(example + " ").startsWith(command.qualifiedName() + " "))
          .allSatisfy(example -> parse(words(example)));
    }
    assertThat(CommandTree.parser().getCommandSpec().usageMessage().footer())
        .allSatisfy(example -> parse(words(example)));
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
    assertThat(CommandRun.of("", "tenant").err()).contains("\nCommands:\n  add ");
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
          """)
  void typo_getsASuggestion(String line, String message) {
    CommandRun run = CommandRun.of("", line.split(" "));

    assertThat(run.err()).hasLineCount(2).contains(message).doesNotContain("secret");
    assertThat(run.exitCode()).isEqualTo(ExitCodes.USAGE);
  }

  /** Puts such a path into an example of each command that takes one. */
  @Test
  void everyCommand_refusesAPathWithATrailingSlash() {
    int checked = 0;
    for (CommandSpec command : CommandTree.commands().toList()) {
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
      PathArguments.check(parseWithPath(example, "/"));
      PathArguments.check(parseWithPath(example, "/a/b"));
      ParseResult withSlash = parseWithPath(example, "/a/b/");
      assertThatThrownBy(() -> PathArguments.check(withSlash), "%s", command.qualifiedName())
          .hasMessageContaining("does not end with a name");
      checked++;
    }
    assertThat(checked).isGreaterThan(30);
  }

  private static ParseResult parseWithPath(List<String> example, String path) {
    List<String> words = new ArrayList<>(example);
    words.set(
        words.indexOf(
            words.stream().filter(word -> word.startsWith("/")).findFirst().orElseThrow()),
        path);
    return parse(words);
  }
}
