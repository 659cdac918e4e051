package io.quorate.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.client.Subscription;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.Parser;
import org.jline.reader.SyntaxError;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.DefaultParser;
import org.jline.reader.impl.history.DefaultHistory;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import org.jspecify.annotations.Nullable;

/** {@code quorate shell}: runs one command after the other, all in the same session. */
final class Shell {
  private static final String HISTORY_FILE = ".quorate_history";

  /** Finds credentials, also in an access control list or in a command that the shell refuses. */
  private static final Pattern SECRET =
      Pattern.compile("--auth|\\b(digest|password|token):", Pattern.CASE_INSENSITIVE);

  private final CliContext context;
  private final ClientOptions client;
  private final Parser parser = new DefaultParser().eofOnUnclosedQuote(true);

  /** The exit code of the last command. */
  private int exitCode;

  Shell(CliContext context, ClientOptions client) {
    this.context = context;
    this.client = client;
  }

  int run() throws IOException, InterruptedException {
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
    try (Terminal terminal = TerminalBuilder.builder().graphemeCluster(false).build()) {
      LineReader reader =
          LineReaderBuilder.builder()
              .terminal(terminal)
              .parser(parser)
              .completer(
                  new ShellCompleter(Cli.parser(nextCommand()).getCommandSpec(), client.connect()))
              .history(new HistoryWithoutSecrets())
              .variable(LineReader.HISTORY_FILE, historyFile())
              .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true) // data may contain !
              .option(LineReader.Option.COMPLETE_MATCHER_TYPO, false)
              .option(LineReader.Option.INSERT_TAB, false)
              .build();
      // The reader handles Ctrl-C itself while it waits for a line.
      Thread commands = Thread.currentThread();
      terminal.handle(Terminal.Signal.INT, signal -> commands.interrupt());
      context.err().println("Servers: " + client.servers + ". Type help, or press Tab.");
      while (execute(read(reader))) {
        Thread.interrupted(); // a Ctrl-C that came too late for its command
        if (exitCode == ExitCodes.INTERRUPTED) {
          context.out().println();
        }
      }
    }
    return ExitCodes.OK;
  }

  private static String read(LineReader reader) {
    try {
      return reader.readLine("quorate> ");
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
      words = new ArrayList<>(parser.parse(line, 0, Parser.ParseContext.ACCEPT_LINE).words());
    } catch (SyntaxError e) {
      context.err().println("quorate shell: a closing quote is missing");
      exitCode = ExitCodes.USAGE;
      return true;
    }
    if (words.equals(List.of("exit")) || words.equals(List.of("quit"))) {
      return false;
    }
    if (words.indexOf("help") == 0) {
      words.remove(0);
      words.add("--help");
    }
    exitCode = new Cli(nextCommand(), words.toArray(String[]::new)).run();
    return true;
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
    return new QuorateCommand(context.forCommand(refused), client.forCommand());
  }

  /** Returns a file that only its owner can read; null if there can be none. */
  private @Nullable Path historyFile() {
    if (context.home().isEmpty()) {
      return null;
    }
    Path file = Path.of(context.home(), HISTORY_FILE);
    Set<PosixFilePermission> ownerOnly = PosixFilePermissions.fromString("rw-------");
    try {
      if (!Files.exists(file)) {
        return Files.createFile(file, PosixFilePermissions.asFileAttribute(ownerOnly));
      }
      // A link to /dev/null turns the history off.
      return Files.isRegularFile(file) ? Files.setPosixFilePermissions(file, ownerOnly) : null;
    } catch (IOException e) {
      context
          .err()
          .println("quorate shell: cannot keep a history in " + file + ": " + Cli.reason(e));
      return null;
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
