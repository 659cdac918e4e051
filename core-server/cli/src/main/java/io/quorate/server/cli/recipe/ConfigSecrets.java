package io.quorate.server.cli.recipe;

import io.quorate.recipes.config.DecryptionException;
import io.quorate.recipes.config.Recipients;
import io.quorate.recipes.config.Secrets;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.LimitedInput;
import io.quorate.server.cli.io.PrivateFiles;
import io.quorate.server.cli.io.SecretInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/** {@code quorate config keygen}, {@code encrypt} and {@code reencrypt}. */
final class ConfigSecrets {
  static final String KEY =
      "Private key, or properties with Config Server's encrypt.* settings. Can be repeated.";

  @Option(
      names = "--to",
      required = true,
      paramLabel = "FILE",
      description = "Public key of an application that may read the secret. Can be repeated.")
  private List<Path> recipients = new ArrayList<>();

  static void generateKey(Path file, QuorateCommand quorate) throws IOException {
    Path publicFile = Path.of(file + ".pub");
    for (Path each : List.of(file, publicFile)) {
      if (Files.exists(each, LinkOption.NOFOLLOW_LINKS)) {
        throw new IllegalArgumentException(each + ": expected a new file, found an existing one");
      }
    }
    Secrets.NewKey key = Secrets.newKey();
    Files.writeString(PrivateFiles.create(file), key.privateKey() + "\n");
    Files.writeString(publicFile, key.publicKey() + "\n", StandardOpenOption.CREATE_NEW);
    quorate.print("Give " + file + " only to the application. You can commit " + publicFile + ".");
  }

  void encrypt(QuorateCommand quorate) throws IOException {
    Recipients readers = Recipients.read(recipients);
    String input = SecretInput.read(quorate.context(), "Secret: ");
    // echo adds a line end to a password, but a PEM file needs its last one.
    String secret = input.lines().count() == 1 ? input.lines().findFirst().orElseThrow() : input;
    if (secret.isEmpty()) {
      throw new IllegalArgumentException("expected a secret on standard input, found nothing");
    }
    quorate.print(readers.encrypt(secret));
  }

  void reencrypt(List<Path> keys, List<Path> files, QuorateCommand quorate) throws IOException {
    Secrets secrets = Secrets.read(keys);
    Recipients readers = Recipients.read(recipients);
    Map<ConfigFile, byte[]> changed = new LinkedHashMap<>();
    for (Path file : files) {
      byte[] before = LimitedInput.read(file);
      try {
        byte[] after = secrets.decrypt(file.toString(), before, readers::encrypt);
        if (!Arrays.equals(before, after)) {
          ConfigFile target = new ConfigFile(file);
          target.checkWritable();
          changed.put(target, after);
        }
      } catch (DecryptionException e) {
        throw new CommandFailure(file + ": " + e.getMessage() + " No file was changed.");
      }
    }
    for (Map.Entry<ConfigFile, byte[]> each : changed.entrySet()) {
      each.getKey().replace(each.getValue());
      each.getKey().reloaded();
    }
    quorate.print("Changed " + changed.size() + " of " + files.size() + " files.");
  }
}
