package io.quorate.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import io.quorate.recipes.Codec;
import io.quorate.recipes.config.Config;
import io.quorate.recipes.config.Revision;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code quorate config}. */
@Command(
    name = "config",
    description = "Reads and changes the configuration of an application, with its history.",
    synopsisSubcommandLabel = "<get|set|history|diff|rollback|watch>")
record ConfigCommand(QuorateCommand quorate) {
  /** The length up to which this command lets a history grow. */
  private static final int HISTORY = 100;

  private static final int CONTEXT_LINES = 3;

  @Command(name = "get", description = "Prints a value and a line end.")
  void get(
      @Parameters(index = "0", paramLabel = "PATH") String path,
      @Parameters(
              index = "1",
              arity = "0..1",
              paramLabel = "VERSION",
              description = "Default: the present version")
          @Nullable Long version)
      throws InterruptedException {
    Config<byte[]> config = config(path);
    quorate
        .context()
        .out()
        .writeBytes(config.valueAt(version == null ? config.version() : version));
    quorate.print("");
  }

  @Command(
      name = "set",
      description =
          "Stores a value, keeps the previous one in the history, and prints the version.")
  void set(@Mixin DataInput input) throws IOException, InterruptedException {
    byte[] data = input.required(quorate.context());
    quorate.print("version = " + withHistory(input.path).set(data));
  }

  record History(List<Revision> versions) implements Display.View {
    @Override
    public List<String> lines() {
      return TextTable.lines(
          List.of("VERSION", "BYTES", "STORED"),
          versions,
          each ->
              List.of(
                  String.valueOf(each.version()),
                  String.valueOf(each.bytes()),
                  Display.time(each.storedMillis())));
    }
  }

  @Command(
      name = "history",
      description = "Lists the stored versions. The last is the present one.")
  void history(@Parameters(paramLabel = "PATH") String path, @Mixin Display display)
      throws InterruptedException {
    display.show(quorate.context(), () -> new History(config(path).revisions()));
  }

  @Command(name = "diff", description = "Prints the difference of two versions as a unified diff.")
  void diff(
      @Parameters(index = "0", paramLabel = "PATH") String path,
      @Parameters(
              index = "1",
              arity = "0..1",
              paramLabel = "FROM",
              description = "Default: the newest version in the history before the present one")
          @Nullable Long from,
      @Parameters(
              index = "2",
              arity = "0..1",
              paramLabel = "TO",
              description = "Default: the present version")
          @Nullable Long to)
      throws InterruptedException {
    Config<byte[]> config = config(path);
    long older = from == null ? previous(config) : from;
    long newer = to == null ? config.version() : to;
    List<String> before = lines(config.valueAt(older));
    UnifiedDiffUtils.generateUnifiedDiff(
            path + " version " + older,
            path + " version " + newer,
            before,
            DiffUtils.diff(before, lines(config.valueAt(newer))),
            CONTEXT_LINES)
        .forEach(line -> quorate.print(TextTable.printable(line.replace("\t", "    "))));
  }

  private static List<String> lines(byte[] value) {
    return List.of(new String(value, UTF_8).split("\n", -1));
  }

  private static long previous(Config<?> config) throws InterruptedException {
    List<Long> earlier = config.versions();
    if (earlier.isEmpty()) {
      throw new CommandFailure(ExitCodes.FAILED, config + " has no earlier version in its history");
    }
    return earlier.get(earlier.size() - 1);
  }

  @Command(
      name = "rollback",
      description = "Stores the value of an earlier version again, and prints the new version.")
  void rollback(
      @Parameters(index = "0", paramLabel = "PATH") String path,
      @Parameters(index = "1", paramLabel = "VERSION") long version)
      throws InterruptedException {
    quorate.print("version = " + withHistory(path).rollBackTo(version));
  }

  @Command(
      name = "watch",
      description = {
        "Keeps a value in a file, and runs a command after each change, until SIGTERM or Ctrl-C.",
        "The file is replaced atomically, and keeps its owner and its permissions. It stays"
            + " unchanged while the znode is deleted, unreadable or empty. A command that fails is"
            + " reported and repeated.",
        "Example: quorate config watch /config/web --file web.conf -- nginx -s reload"
      })
  void watch(@Mixin ConfigWatch watch) throws IOException, InterruptedException {
    watch.run(quorate);
  }

  private Config<byte[]> config(String path) throws InterruptedException {
    return quorate.recipes().config(path, Codec.BYTES);
  }

  /** Only the application knows how many versions it keeps, so a write never shortens a history. */
  private Config<byte[]> withHistory(String path) throws InterruptedException {
    Config<byte[]> config = config(path);
    boolean exists = quorate.client.connect().exists(path).isPresent();
    int stored = exists ? config.versions().size() : 0;
    return config.history(Math.min(Math.max(HISTORY, stored), Config.HISTORY_MAX));
  }
}
