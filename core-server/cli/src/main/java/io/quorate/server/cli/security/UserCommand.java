package io.quorate.server.cli.security;

import io.quorate.server.cli.command.Subcommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.cli.io.PrivateFiles;
import io.quorate.server.cli.io.SecretInput;
import io.quorate.server.security.Users;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate user}. It works without a server. */
@Command(
    name = "user",
    header = "Print a line for the users file",
    footer = "quorate user backup --new-token backup.token >> users",
    description = {
      "Prints a line for auth.users.file, with the hash of a password or a token.",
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

  @Override
  public Integer call() throws IOException {
    quorate.print(
        tokenFile == null
            ? Users.passwordLine(name, readPassword(), Users.ITERATIONS)
            : newToken(tokenFile));
    return ExitCodes.OK;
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
