package io.quorate.server.cli.shell;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.Subscription;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.cli.command.ClientOptions;
import io.quorate.server.cli.command.KeepsData;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.ShellState;
import io.quorate.server.cli.command.Subcommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.CliContext;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.cli.io.FailureMessages;
import io.quorate.server.cli.io.PrivateFiles;
import io.quorate.server.cli.io.TextTable;
import io.quorate.server.cli.znode.Subtree;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.Parser;
import org.jline.reader.SyntaxError;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.history.DefaultHistory;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;

/** {@code quorate shell}: runs one command after the other, all in the same session. */
public final class Shell {
  private static final String HISTORY_FILE = ".quorate_history";

  /** Finds credentials, also in an access control list or in a command that the shell refuses. */
  private static final Pattern SECRET =
      Pattern.compile("--auth|\\b(digest|password|token):", Pattern.CASE_INSENSITIVE);

  private final CliContext context;
  private final ClientOptions client;
  private final Parser parser = new ShellParser();

  /** The exit code of the last command. */
  private int exitCode;

  private final ShellState state = new ShellState();
  private final Interpreter interpreter;

  /** Parses and runs the lines of a shell. */
  public interface Interpreter {
    /** Returns all commands, for completion. */
    public CommandSpec commands(QuorateCommand root);

    /** Runs one command and returns its exit code. */
    public int run(QuorateCommand root, String... words);
  }

  public Shell(CliContext context, ClientOptions client, Interpreter interpreter) {
    this.interpreter = interpreter;
    this.context = context;
    this.client = client;
  }

  public int run() throws IOException, InterruptedException {
    String lost = "quorate shell: the session was lost, with its ephemeral znodes";
    try (Subscription notice =
        client.connect().onSessionLost(loss -> context.err().println(lost))) {
      return context.terminal() ? runInTerminal() : runScript();
    }
  }

  private int runScript() throws IOException {
    BufferedReader input = new BufferedReader(new InputStreamReader(context.in(), UTF_8));
    String line;
    do {
      line = input.readLine();
    } while (line != null
        && execute(line)
        && exitCode == ExitCodes.OK
        && !context.out().checkError());
    return exitCode;
  }

  private int runInTerminal() throws IOException, InterruptedException {
    try (Terminal opened = TerminalBuilder.builder().graphemeCluster(false).build()) {

      LineReader reader =
          LineReaderBuilder.builder()
              .terminal(opened)
              .parser(parser)
              .completer(
                  new ShellCompleter(
                      interpreter.commands(nextCommand()), client.connect(), state::directory))
              .history(new HistoryWithoutSecrets())
              .variable(LineReader.HISTORY_FILE, historyFile())
              .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true) // data may contain !
              .option(LineReader.Option.COMPLETE_MATCHER_TYPO, false)
              .option(LineReader.Option.INSERT_TAB, false)
              .build();
      // The reader handles Ctrl-C itself while it waits for a line.
      Thread commands = Thread.currentThread();
      opened.handle(Terminal.Signal.INT, signal -> commands.interrupt());
      context.err().println("Servers: " + client.servers() + ". Type help, or press Tab.");
      while (execute(read(reader))) {
        Thread.interrupted(); // a Ctrl-C that came too late for its command
        if (exitCode == ExitCodes.INTERRUPTED) {
          context.out().println();
        }
      }
    }
    return ExitCodes.OK;
  }

  private String read(LineReader reader) {
    try {
      return reader.readLine(
          "quorate " + TextTable.printable(state.directory()).replace("%", "%%") + "> ");
    } catch (UserInterruptException e) {
      return "";
    } catch (EndOfFileException e) {
      return "exit";
    }
  }

  /** Runs the command in a line. Returns false if the line ends the shell. */
  private boolean execute(String line) {
    exitCode = ExitCodes.OK;
    if (line.isBlank() || line.strip().startsWith("#")) {
      return true;
    }
    List<String> words;
    try {
      words = parser.parse(line, 0, Parser.ParseContext.ACCEPT_LINE).words();
    } catch (SyntaxError e) {
      context.err().println("quorate shell: a closing quote is missing");
      exitCode = ExitCodes.USAGE;
      return true;
    }

    exitCode = interpreter.run(nextCommand(), words.toArray(String[]::new));
    return !state.hasEnded();
  }

  private QuorateCommand nextCommand() {
    // With an empty input, "set PATH --file -" would erase the data.
    InputStream refused =
        new InputStream() {
          @Override
          public int read() {
            throw new IllegalArgumentException("the shell uses standard input; name a file");
          }

          @Override
          public int read(byte[] bytes, int offset, int length) {
            return read();
          }
        };
    return new QuorateCommand(context.forCommand(refused), client.forCommand(), state);
  }

  /** Returns a file that only its owner can read; null if there can be none. */
  private @Nullable Path historyFile() {
    if (context.home().isEmpty()) {
      return null;
    }
    Path file = Path.of(context.home(), HISTORY_FILE);
    try {
      if (!Files.exists(file)) {
        return PrivateFiles.create(file);
      }
      // A link to /dev/null turns the history off.
      return Files.isRegularFile(file) ? PrivateFiles.restrict(file) : null;
    } catch (IOException e) {
      context
          .err()
          .println(
              "quorate shell: cannot keep a history in " + file + ": " + FailureMessages.reason(e));
      return null;
    }
  }

  @Command(
      name = "cd",
      header = "Change the current directory",
      footer = {"quorate cd /config", "quorate cd .."},
      description = "Changes the znode at which relative paths begin.")
  @Traits(group = Traits.Group.SHELL, connection = Traits.Connection.SHELL)
  @KeepsData
  public static final class Cd extends Subcommand {

    @Parameters(paramLabel = "PATH", arity = "0..1", description = "Default: /")
    private String path = ZnodePath.ROOT;

    @Override
    public Integer call() throws InterruptedException {
      // A user who cannot read a znode may still be allowed to read its children.
      if (!Subtree.exists(quorate.client.connect(), path)) {
        throw new CommandFailure("znode " + path + " does not exist");
      }
      Objects.requireNonNull(quorate.shell).setDirectory(path);
      return ExitCodes.OK;
    }
  }

  @Command(
      name = "exit",
      aliases = "quit",
      header = "End the shell",
      footer = "quorate exit",
      description = "Ends the shell and its session, as Ctrl-D does.")
  @Traits(group = Traits.Group.SHELL, connection = Traits.Connection.SHELL)
  public record Exit(QuorateCommand quorate) implements Runnable {
    @Override
    public void run() {
      Objects.requireNonNull(quorate.shell).end();
    }
  }

  private static final class HistoryWithoutSecrets extends DefaultHistory {
    @Override
    public void add(Instant time, String line) {
      if (!SECRET.matcher(line).find()) {
        super.add(time, line);
      }
    }
  }
}
