package io.quorate.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/** Compares the manual page with the help of the commands, or writes it. */
class ManualPageTest {
  private static final Path PAGE = Path.of("../distribution/src/main/share/man/man1/quorate.1");
  private static final String BEGIN = ".\\\" Generated from here by ManualPageTest.\n";
  private static final String REWRITE =
      "To write it: mvn test -pl core-server/cli -am -Dtest=ManualPageTest"
          + " -Dsurefire.failIfNoSpecifiedTests=false"
          + " -Dquorate.test.jvmArgs=-Dquorate.rewrite=true";

  private final StringBuilder text = new StringBuilder();

  @Test
  void page_describesEachCommand() throws IOException {
    CommandSpec quorate = CommandTree.parser().getCommandSpec();
    String page = Files.readString(PAGE);
    text.append(page, 0, page.indexOf(BEGIN)).append(BEGIN).append(".SH OPTIONS\n");
    describeArguments(quorate);
    text.append(".SH COMMANDS\n");
    CommandTree.commands().forEach(this::describeCommand);
    text.append(".SH EXIT STATUS\n");
    quorate.usageMessage().exitCodeList().forEach((code, meaning) -> item(code.strip(), meaning));

    if (Boolean.getBoolean("quorate.rewrite")) {
      Files.writeString(PAGE, text);
    }
    assertThat(PAGE).as(REWRITE).hasContent(text.toString());
  }

  private void describeCommand(CommandSpec command) {
    text.append(".SS ").append(escape(command.qualifiedName()));
    command
        .positionalParameters()
        .forEach(one -> text.append(' ').append(escape(one.paramLabel())));
    text.append('\n')
        .append(escape(String.join(" ", command.usageMessage().description())))
        .append('\n');
    describeArguments(command);
  }

  private void describeArguments(CommandSpec command) {
    command.positionalParameters().forEach(one -> describe(one, one.paramLabel()));
    CommandTree.ownOptions(command).forEach(one -> describe(one, CommandTree.usageOf(one)));
  }

  private void describe(ArgSpec argument, String name) {
    if (argument.description().length > 0) {
      item(name, String.join(" ", argument.description()));
    }
  }

  private void item(String name, String description) {
    text.append(".TP\n\\fB")
        .append(escape(name))
        .append("\\fR\n")
        .append(escape(description))
        .append('\n');
  }

  private static String escape(String plain) {
    return plain.replace("\\", "\\e").replace("-", "\\-").replace("%n", " ").replace("%%", "%");
  }
}
