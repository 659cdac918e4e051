package io.quorate.server.cli.security;

import io.quorate.server.cli.command.Subcommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.cli.io.PrivateFiles;
import io.quorate.server.cli.io.ReplacedFile;
import io.quorate.server.cli.io.SecretInput;
import io.quorate.server.cli.io.TextTable;
import io.quorate.server.security.Users;
import io.quorate.text.SavedText;
import io.quorate.tls.Reloadable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate user}. It works without a server. */
@Command(
    name = "user",
    header = "Add, change or remove a user",
    footer = {
      "quorate user backup --new-token backup.token --users users",
      "quorate user ann --remove --users users"
    },
    description = {
      "Stores the hash of a password or a token in auth.users.file. Without --users, it prints the"
          + " line for that file.",
      "Asks for the password, or reads it from standard input."
    })
@Traits(group = Traits.Group.SECURITY, connects = false)
public final class UserCommand extends Subcommand {
  private static final int PASSWORD_CHARS_MIN = 8;

  @Parameters(paramLabel = "NAME", description = "The user gets the identity user:NAME.")
  private String name = "";

  @Option(
      names = "--new-token",
      paramLabel = "FILE",
      description = "Use a token instead of a password: write a random token to this new file.")
  private @Nullable Path tokenFile;

  @Option(
      names = "--users",
      paramLabel = "FILE",
      description =
          "Replace the lines of this user in this file, or create the file. A running server never"
              + " sees half of the change.")
  private @Nullable Path users;

  @Option(names = "--add", description = "Keep the user's other passwords and tokens.")
  private boolean adds;

  @Option(names = "--remove", description = "Remove the user.")
  private boolean removes;

  @Override
  public Integer call() throws IOException {
    Path file = users;
    if (removes && (adds || tokenFile != null)) {
      throw new IllegalArgumentException("--remove works with neither --add nor --new-token");
    }
    if (file == null && (adds || removes)) {
      throw new IllegalArgumentException("--add and --remove need --users FILE");
    }
    if (file == null) {
      quorate.print(newLine());
    } else {
      change(new ReplacedFile(file));
    }
    return ExitCodes.OK;
  }

  private void change(ReplacedFile file) throws IOException {
    Path target = file.target();
    if (Files.exists(target) && !removes) {
      Users.requireValid(target);
    }
    file.prepare(target, new byte[0], next -> {}); // A failure must not leave a new token behind.
    List<String> added = removes ? List.of() : List.of(newLine());
    // Two commands at once would lose a change. The lock needs a file that is never replaced.
    Path lock = target.resolveSibling("." + target.getFileName() + ".lock");
    try (FileChannel channel =
            FileChannel.open(
                lock,
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE,
                LinkOption.NOFOLLOW_LINKS);
        FileLock held = channel.lock()) {
      String text = Files.exists(target) ? SavedText.decode(Reloadable.read(target)) : "";
      List<String> lines = new ArrayList<>(text.lines().toList());
      boolean wasListed = !adds && lines.removeIf(line -> Users.isLineOf(name, line));
      if (removes && !wasListed) {
        throw new CommandFailure(TextTable.printable(target + " has no user '" + name + "'"));
      }
      lines.addAll(added);
      file.replace(
          lines.stream()
              .map(line -> line + "\n")
              .collect(Collectors.joining())
              .getBytes(StandardCharsets.UTF_8));
    }
  }

  private String newLine() throws IOException {
    return tokenFile == null
        ? Users.passwordLine(name, readPassword(), Users.ITERATIONS)
        : newToken(tokenFile);
  }

  private String readPassword() throws IOException {
    String password =
        SecretInput.read(context(), "Password for " + name + ": ").lines().findFirst().orElse("");
    if (password.length() < PASSWORD_CHARS_MIN) {
      throw new IllegalArgumentException(
          "expected a password of at least "
              + PASSWORD_CHARS_MIN
              + " characters, found a shorter one");
    }
    return password;
  }

  private String newToken(Path file) throws IOException {
    String token = EnsembleFiles.newSecret();
    String line = Users.tokenLine(name, token);
    if (Files.exists(file)) {
      throw new IllegalArgumentException(file + ": expected a new file, found an existing one");
    }
    Files.writeString(PrivateFiles.create(file), token + "\n");
    return line;
  }
}
