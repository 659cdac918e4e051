package io.quorate.server.cli.recipe;

import io.quorate.recipes.Codec;
import io.quorate.recipes.ZnodeReader;
import io.quorate.recipes.config.Config;
import io.quorate.recipes.config.Releases;
import io.quorate.server.cli.command.DataInput;
import io.quorate.server.cli.command.KeepsData;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.Display;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.cli.io.TextTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate config}. */
@Command(
    name = "config",
    header = "Read, change, compare and roll back values",
    footer = {
      "quorate config ls",
      "quorate config set /config/limit 100",
      "quorate config history /config/limit"
    },
    description = "Reads and changes the configuration of an application, with its history.")
@Traits(group = Traits.Group.RECIPES)
public record ConfigCommand(QuorateCommand quorate) {

  record Value(String path, int version, int bytes, long storedMillis) {
    static Optional<Value> at(ZnodeReader tree, String path) {
      return Optional.ofNullable(tree.stat(path))
          .filter(stat -> stat.dataLength() > 0)
          .map(stat -> new Value(path, stat.version(), stat.dataLength(), stat.mtimeMillis()));
    }

    List<String> row() {
      return List.of(
          path, String.valueOf(version), String.valueOf(bytes), Display.time(storedMillis));
    }
  }

  record Values(List<Value> values, List<String> unreadable) implements Display.View {
    @Override
    public List<String> lines() {
      return RecipeSearch.withWarnings(
          TextTable.lines(List.of("PATH", "VERSION", "BYTES", "STORED"), values, Value::row),
          unreadable);
    }
  }

  @KeepsData
  @Command(
      name = "ls",
      header = "List the values",
      footer = {"quorate config ls", "quorate config ls /config/shop"},
      description = "Lists the znodes with data at or below a path, without their histories.")
  void ls(
      @Parameters(paramLabel = "PATH", arity = "0..1", description = "Default: /config")
          @Nullable String path,
      @Mixin Display display)
      throws InterruptedException {
    display.show(
        quorate.context(),
        () -> {
          RecipeSearch<Value> search = search(path == null ? "/config" : path).required(display);
          return new Values(search.found(), search.unreadable());
        });
  }

  private RecipeSearch<Value> search(String root) throws InterruptedException {
    return RecipeSearch.of(quorate.client.connect(), root, RecipeSearch.Among.ALL, Value::at);
  }

  @KeepsData
  @Command(
      name = "get",
      header = "Print a value",
      footer = {"quorate config get /config/limit", "quorate config get /config/limit 3"},
      description = "Prints a value and a line end.")
  void get(
      @Parameters(index = "0", paramLabel = "PATH") String path,
      @Parameters(
              index = "1",
              arity = "0..1",
              paramLabel = "VERSION",
              description = "Default: the present version")
          @Nullable Long version)
      throws InterruptedException {
    readable(path);
    Releases releases = quorate.recipes().releases(path);
    quorate
        .context()
        .out()
        .writeBytes(
            version == null
                ? quorate.client.connect().get(path).data()
                : releases.valueAt("", version).orElseThrow());
    quorate.print("");
  }

  @Command(
      name = "set",
      header = "Store a value, and keep the previous one",
      footer = {
        "quorate config set /config/limit 100",
        "quorate config set /config/web --file web.conf"
      },
      description =
          "Stores a value, keeps the previous one in the history, and prints the version.")
  void set(@Mixin DataInput input) throws IOException, InterruptedException {
    byte[] data = input.required(quorate.context());
    quorate.print("version = " + config(input.path()).set(data));
  }

  @KeepsData
  @Command(
      name = "watch",
      header = "Keep a value in a file",
      footer = "quorate config watch /config/web --file web.conf -- nginx -s reload",
      description = {
        "Keeps a value in a file, and runs a command after each change, until SIGTERM or Ctrl-C.",
        "The file is replaced atomically, and keeps its owner and its permissions. It stays"
            + " unchanged while the znode is deleted, unreadable or empty. A command that fails is"
            + " reported and repeated."
      })
  void watch(@Mixin ConfigWatch watch) throws IOException, InterruptedException {
    watch.run(quorate);
  }

  @Command(
      name = "keygen",
      header = "Create a key pair for secrets",
      footer = "quorate config keygen shop.key",
      description =
          "Writes a private key to FILE, with the mode 0600, and its public key to FILE.pub. It"
              + " needs no server.")
  void keygen(
      @Parameters(paramLabel = "FILE", description = "New file for the private key.") Path file)
      throws IOException {
    ConfigSecrets.generateKey(file, quorate);
  }

  @Command(
      name = "encrypt",
      header = "Encrypt a secret with public keys",
      footer = "quorate config encrypt --to shop.key.pub",
      description =
          "Reads a secret from a prompt or from standard input, and prints it as an encrypted"
              + " value. A single line loses its line end. It needs no server.")
  void encrypt(@Mixin ConfigSecrets secrets) throws IOException {
    secrets.encrypt(quorate);
  }

  @Command(
      name = "reencrypt",
      header = "Encrypt the secrets in files for other keys",
      footer = "quorate config reencrypt --key old.key --to new.key.pub shop.yml",
      description =
          "Replaces all encrypted values in the files. If one cannot be decrypted, no file changes."
              + " It needs no server.")
  void reencrypt(
      @Mixin ConfigSecrets secrets,
      @Option(
              names = "--key",
              required = true,
              paramLabel = "FILE",
              description = ConfigSecrets.KEY)
          List<Path> keys,
      @Parameters(paramLabel = "FILE", arity = "1..*", description = "Files to change.")
          List<Path> files)
      throws IOException {
    secrets.reencrypt(keys, files, quorate);
  }

  /** A directory of values must not look like an empty value. */
  private Config<byte[]> readable(String path) throws InterruptedException {
    boolean isDirectory =
        quorate
            .client
            .connect()
            .exists(path)
            .filter(stat -> stat.numChildren() > 0 && stat.dataLength() == 0 && stat.version() == 0)
            .isPresent();
    if (isDirectory) {
      throw new CommandFailure(
          ExitCodes.FAILED, path + " has no value" + search(path).hint("Values", Value::path));
    }
    return config(path);
  }

  private Config<byte[]> config(String path) throws InterruptedException {
    return quorate.recipes().config(path, Codec.BYTES).withoutDecryption();
  }
}
