package io.quorate.server.cli.recipe;

import io.quorate.client.BadArgumentsException;
import io.quorate.client.Consistency;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.recipes.config.Release;
import io.quorate.recipes.config.Releases;
import io.quorate.recipes.config.RolloutStatus;
import io.quorate.recipes.config.Stages;
import io.quorate.recipes.config.internal.format.ConfigZnodes;
import io.quorate.recipes.config.internal.protocol.ConfigTenants;
import io.quorate.recipes.config.internal.protocol.Texts;
import io.quorate.recipes.config.internal.protocol.ValueWrites;
import io.quorate.recipes.internal.znodes.ZnodeReader;
import io.quorate.server.cli.command.DataInput;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.Display;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.cli.io.TextTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Collectors;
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
      "quorate config apply config-repo/",
      "quorate config set /config/limit 100",
      "quorate config history"
    },
    description = "Reads and changes the configuration of an application, with its history.")
@Traits(group = Traits.Group.RECIPES)
public record ConfigCommand(QuorateCommand quorate) {
  private static final String ROLLOUT =
      "Default: the only rollout with stages at or below the path";

  private static final RecipeSearch.Kind<Value> KIND =
      new RecipeSearch.Kind<>(
          RecipeSearch.Among.ALL,
          Value::at,
          all -> TextTable.lines(List.of("PATH", "VERSION", "BYTES", "STORED"), all, Value::row));

  record Value(String path, int version, int bytes, long storedMillis) {
    static Optional<Value> at(ZnodeReader tree, String path) {
      return Optional.ofNullable(tree.stat(path))
          .filter(stat -> stat.dataLength() > 0 || isValue(tree.get(path)))
          .map(stat -> new Value(path, stat.version(), stat.dataLength(), stat.mtimeMillis()));
    }

    List<String> row() {
      return List.of(
          path, String.valueOf(version), String.valueOf(bytes), Display.time(storedMillis));
    }
  }

  @Command(
      name = "list",
      header = "List the values",
      footer = {"quorate config list", "quorate config list /config/shop"},
      description = "Lists the znodes with data at or below a path.")
  void list(
      @Parameters(paramLabel = "PATH", arity = "0..1", description = "Default: /config")
          @Nullable String path,
      @Mixin Display display)
      throws InterruptedException {
    KIND.show(quorate, path == null ? ConfigZnodes.DEFAULT_ROOT : path, display);
  }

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
              paramLabel = "RELEASE",
              description = "Print the value as it was after this release.")
          @Nullable Long release)
      throws InterruptedException {
    byte[] data =
        release == null
            ? present(path).data()
            : releases(path)
                .valueAt("", release)
                .orElseThrow(
                    () -> new CommandFailure(path + " had no value after release " + release));
    quorate.context().out().writeBytes(Objects.requireNonNull(data));
    quorate.print("");
  }

  @Command(
      name = "set",
      header = "Set a value, as a release",
      footer = {
        "quorate config set /config/limit 100 -m 'For the sale'",
        "quorate config set /config/web --file web.conf"
      },
      description =
          "Asks the running processes, stores a value, and waits until they have applied it."
              + " Refuses broken JSON, YAML and properties.")
  int set(@Mixin DataInput input, @Mixin ReleaseOptions options)
      throws IOException, InterruptedException {
    byte[] data = input.required(quorate.context());
    Releases releases = releases(input.path());
    return options.run(quorate, releases, releases.draft().put("", data));
  }

  @Command(
      name = "delete",
      header = "Delete a value as a release",
      footer = "quorate config delete /config/limit -m 'No longer used'",
      description = "Deletes one value and prints the release. A rollback restores the value.")
  int delete(@Parameters(paramLabel = "PATH") String path, @Mixin ReleaseOptions options)
      throws InterruptedException {
    Releases releases = releases(path);
    return options.run(
        quorate, releases, releases.draft().expect("", present(path).stat()).delete(""));
  }

  @Command(
      name = "apply",
      header = "Store a folder as one release",
      footer = {
        "quorate config apply config-repo/ -m 'Smaller pool'",
        "quorate config apply config-repo/ --dry-run",
        "quorate config apply config-repo/ --stages 1,zone=a --observe 2m"
      },
      description = {
        "Shows the difference, asks the running processes, and stores all files in one release. In"
            + " Git, these are the files of the commit. Deletes the values whose files were"
            + " removed.",
        "Refuses to overwrite a change that others made since the last apply, and to delete the"
            + " values of another repository. Skips hidden files and documentation."
      })
  int apply(@Mixin ConfigApply apply) throws IOException, InterruptedException {
    return apply.run(quorate);
  }

  @Command(
      name = "export",
      header = "Write all values into a folder",
      footer = "quorate config export current/",
      description =
          "Writes the values of one moment into a new or empty folder, with the mode 0600. Secrets"
              + " stay encrypted.")
  void export(@Mixin ConfigFolder folder) throws IOException, InterruptedException {
    SortedMap<String, byte[]> values = ConfigFolder.belowRoot(releases(folder.root()).values());
    if (values.isEmpty()) {
      throw new CommandFailure("There are no values below " + folder.root());
    }
    quorate.print("files = " + folder.write(values, ConfigFolder.warnings(quorate)));
  }

  @Command(
      name = "history",
      header = "Show the releases of a path",
      footer = {"quorate config history", "quorate config history /config/limit"},
      description = "Lists the changes at or below a path with their authors, the newest first.")
  void history(
      @Parameters(paramLabel = "PATH", arity = "0..1", description = "Default: /config")
          @Nullable String path,
      @Mixin Display display)
      throws InterruptedException {
    Releases releases = releases(path == null ? ConfigZnodes.DEFAULT_ROOT : path);
    display.show(
        quorate.context(), () -> new ReleaseView.History(releases.root(), releases.list()));
  }

  @Command(
      name = "show",
      header = "Show a release with its difference",
      footer = {"quorate config show /config", "quorate config show /config 7"},
      description = "Prints a release, and its changes at or below a path as a unified diff.")
  void show(
      @Parameters(index = "0", paramLabel = "PATH") String path,
      @Parameters(
              index = "1",
              arity = "0..1",
              paramLabel = "RELEASE",
              description = "Default: the newest")
          @Nullable Long number,
      @Mixin Display display)
      throws InterruptedException {
    Releases releases = releases(path);
    display.show(
        quorate.context(),
        () -> {
          Release release =
              releases.list().stream()
                  .filter(each -> number == null || each.number() == number)
                  .findFirst()
                  .orElseThrow(
                      () ->
                          new CommandFailure(
                              "The history of "
                                  + path
                                  + " has no release"
                                  + (number == null ? "" : " " + number)));
          return new ReleaseView(
              releases.root(),
              release,
              ConfigDiff.of(releases, releases.changes(release.number())));
        });
  }

  @Command(
      name = "rollback",
      header = "Restore the values of a release",
      footer = {"quorate config rollback /config 6", "quorate config rollback /config 7 --undo"},
      description =
          "Makes all values at or below a path as they were after a release. It restores deleted"
              + " values and deletes newer ones, in one new release. A policy does not delay it.")
  int rollback(
      @Parameters(index = "0", paramLabel = "PATH") String path,
      @Parameters(index = "1", paramLabel = "RELEASE") long number,
      @Option(
              names = "--undo",
              description = "Revert only this release, and keep later ones, also in the same file.")
          boolean undo,
      @Mixin ReleaseOptions options)
      throws InterruptedException {
    Releases releases = releases(path);
    if (!undo && number == releases.newest()) {
      quorate
          .context()
          .err()
          .printf("Release %d is the newest one. To revert it, add --undo.%n", number);
    }
    return options.run(
        quorate, releases, undo ? releases.undo(number) : releases.rollbackTo(number));
  }

  @Command(
      name = "status",
      header = "Show which process runs which release",
      footer = {"quorate config status", "quorate config status /config/shop.yml --watch"},
      description =
          "Lists the running readers and rollouts of the values at or below a path, and the"
              + " documents of tenants that all clients can read. The exit code is 1 if a reader"
              + " rejects the stored values, or keeps those of another ensemble.")
  int status(
      @Parameters(paramLabel = "PATH", arity = "0..1", description = "Default: /config")
          @Nullable String path,
      @Mixin Display display)
      throws InterruptedException {
    Releases releases = readable(path == null ? ConfigZnodes.DEFAULT_ROOT : path);
    QuorateClient client = quorate.client.connect();
    ConfigStatus last =
        display.show(
            quorate.context(),
            () ->
                new ConfigStatus(
                    releases.readers(),
                    releases.rollouts(),
                    client.join(ConfigTenants.stillShared(client, releases.root()))));
    return last.hasRejection() && !display.watches() ? ExitCodes.FAILED : ExitCodes.OK;
  }

  @Command(
      name = "approve",
      header = "Let a rollout go on to its next stage",
      footer = {
        "quorate config approve /config",
        "quorate config approve /config 5e0c91d2 --stage 1"
      },
      description =
          "Approves the stage at which a rollout waits. Needs the permission to write its values.")
  void approve(
      @Parameters(index = "0", paramLabel = "PATH") String path,
      @Parameters(index = "1", arity = "0..1", paramLabel = "ROLLOUT", description = ROLLOUT)
          @Nullable String id,
      @Option(
              names = "--stage",
              paramLabel = "NUMBER",
              description =
                  "Approve only this stage, so that a repeated command cannot approve the next.")
          @Nullable Integer stage)
      throws InterruptedException {
    RolloutStatus rollout = rollout(path, id);
    int approved = stage == null ? rollout.stage() : stage;
    releases(path).approve(rollout.id(), approved);
    quorate.print("Approved stage " + approved + " of rollout " + rollout.id() + ".");
  }

  @Command(
      name = "abort",
      header = "Stop a rollout and withdraw its values",
      footer = {"quorate config abort /config", "quorate config abort /config 5e0c91d2"},
      description =
          "Returns the processes of a rollout to the old values. Needs the permission to write"
              + " these values.")
  void abort(
      @Parameters(index = "0", paramLabel = "PATH") String path,
      @Parameters(index = "1", arity = "0..1", paramLabel = "ROLLOUT", description = ROLLOUT)
          @Nullable String id)
      throws InterruptedException {
    RolloutStatus rollout = rollout(path, id);
    releases(path).abort(rollout.id());
    quorate.print("Aborted rollout " + rollout.id() + ".");
    if (rollout.release() > 0) {
      quorate.print("Release " + rollout.release() + " is stored already, and stays.");
    }
  }

  private RolloutStatus rollout(String path, @Nullable String id) throws InterruptedException {
    List<RolloutStatus> found =
        readable(path).rollouts().stream()
            .filter(it -> id == null ? !it.stages().isEmpty() : it.id().equals(id))
            .toList();
    if (found.isEmpty()) {
      throw new CommandFailure(
          "No rollout " + (id == null ? "" : id + " ") + "of " + path + " is running.");
    }
    if (found.size() > 1) {
      throw new CommandFailure(
          "Several rollouts are running. Name one of "
              + found.stream().map(RolloutStatus::id).collect(Collectors.joining(", "))
              + ".");
    }
    return found.get(0);
  }

  @Command(
      name = "policy",
      header = "Require stages for the values below a path",
      footer = {
        "quorate config policy /config",
        "quorate config policy /config --stages 1,zone=a --observe 2m",
        "quorate config policy /config --remove"
      },
      description =
          "Lists the policies at and below a path. With --stages, it first replaces the policy of"
              + " the path. The servers then refuse writes without a rollout, except rollbacks and"
              + " --force. A change needs the permission ADMIN.")
  void policy(
      @Parameters(paramLabel = "PATH") String path,
      @Mixin StageOptions options,
      @Option(
              names = "--identity",
              paramLabel = "IDENTITY",
              description =
                  "Count only the answers of this login, such as user:shop, and allow --restart for"
                      + " it. Can be repeated.")
          @Nullable List<String> identities,
      @Option(names = "--remove", description = "Remove the policy of this path.") boolean remove,
      @Mixin Display display)
      throws InterruptedException {
    Optional<Stages> stages =
        options.parse().map(it -> it.countOnly(identities == null ? List.of() : identities));
    if (identities != null && stages.isEmpty()) {
      throw new IllegalArgumentException("--identity needs --stages.");
    }
    if (remove && stages.isPresent()) {
      throw new IllegalArgumentException("Expected --stages or --remove, found both.");
    }
    Releases releases = readable(path);
    if (stages.isPresent()) {
      releases.setPolicy("", stages.get());
      QuorateClient client = quorate.client.connect();
      List<String> foreign =
          client.join(
              ValueWrites.foreign(
                  client, path, ConfigFolder.belowRoot(releases.readableValues()).keySet()));
      if (!foreign.isEmpty()) {
        ConfigFolder.warnings(quorate)
            .accept(
                "The policy does not cover values that no release has written: "
                    + Texts.list(foreign)
                    + ". If they are configuration, use 'quorate config adopt'.");
      }
    } else if (remove && !releases.removePolicy("")) {
      throw new CommandFailure(path + " has no policy of its own.");
    }
    display.show(
        quorate.context(), () -> ConfigPolicies.read(quorate.client.connect(), releases.root()));
  }

  @Command(
      name = "adopt",
      header = "Make existing znodes configuration",
      footer = "quorate config adopt /config/shop",
      description =
          "Turns the history on for a znode and all znodes below it. Rollbacks, policies and 'apply"
              + " --prune' then include them. Releases do this for the values and folders that they"
              + " create. The history cannot be turned off, so adopt no znodes of other programs.")
  void adopt(@Parameters(paramLabel = "PATH") String path) throws InterruptedException {
    try {
      quorate.client.connect().multi(Op.startHistory(path));
    } catch (BadArgumentsException e) {
      throw new CommandFailure(
          path + " cannot have a history. It is ephemeral, reserved or too long.");
    }
  }

  @Command(
      name = "purge",
      header = "Erase the old data of a value",
      footer = "quorate config purge /config/db.yml",
      description =
          "Erases the earlier data of one value from the history, for example after a leak. Needs"
              + " the permission ADMIN.")
  void purge(@Parameters(paramLabel = "PATH") String path) throws InterruptedException {
    releases(path).purge("");
  }

  @Command(
      name = "watch",
      header = "Keep a value in a file",
      footer = "quorate config watch /config/web --file web.conf -- nginx -s reload",
      description = {
        "Keeps a value in a file, and runs a command after each change, until SIGTERM or Ctrl-C.",
        "The file is replaced atomically, and keeps its owner and its permissions. It stays"
            + " unchanged while the znode is deleted, unreadable or empty. A command that fails is"
            + " reported and repeated.",
        "The watcher reports its state, and takes part in the checks and stages of releases."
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

  /** A folder must not look like an empty value. */
  private Znode present(String path) throws InterruptedException {
    Znode znode = quorate.client.connect().get(path, Consistency.LINEARIZABLE);
    if (!isValue(znode)) {
      throw new CommandFailure(
          path + " has no value" + KIND.search(quorate, path).hint("Values", Value::path));
    }
    return znode;
  }

  private static boolean isValue(@Nullable Znode znode) {
    return znode != null && znode.data() != null && !ConfigZnodes.isFolder(znode.stat(), false);
  }

  private Releases releases(String path) throws InterruptedException {
    return quorate.recipes().releases(path);
  }

  /** A missing permission must not look like an empty list. */
  private Releases readable(String path) throws InterruptedException {
    Releases releases = releases(path);
    releases.newest();
    return releases;
  }
}
