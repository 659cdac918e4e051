package io.quorate.server.cli.backup;

import io.quorate.data.internal.Zxid;
import io.quorate.server.backup.BackupDirectory;
import io.quorate.server.backup.SavedState;
import io.quorate.server.cli.command.Subcommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.cli.io.FailureMessages;
import io.quorate.server.cli.io.PrivateFiles;
import io.quorate.server.cli.members.Survey;
import io.quorate.server.replication.SnapshotMeta;
import io.quorate.server.storage.file.RealDisk;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate backup}. */
@Command(
    name = "backup",
    header = "Save the state of a running ensemble",
    footer = {
      "quorate backup monday.backup --token-file backup.token",
      "quorate backup https://n1:9181 monday.backup"
    },
    customSynopsis = "quorate backup [OPTIONS] [URL] FILE",
    description = {
      "Saves the state of a running ensemble, with all writes that were acknowledged before. It"
          + " needs the role operator. See docs/operations/backup.md.",
      "--timeout limits each wait for the server, not the whole transfer.",
      "Exit codes: 0 the backup is complete and verified; 1 the login was refused, or the data is"
          + " damaged; 69 no server sent a backup, or the file cannot be written."
    })
@Traits(group = Traits.Group.OPERATE)
public final class BackupCommand extends Subcommand {

  private String urls = "";

  /** The URL of the server that has sent the backup. */
  private String sender = "";

  @Parameters(
      arity = "1..2",
      paramLabel = "[URL] FILE",
      hideParamSyntax = true,
      description =
          "FILE is replaced when the new backup is verified; - for standard output. URL is the"
              + " admin port of a server, or several with commas. Default: those of the servers in"
              + " --connect.")
  private List<String> words = new ArrayList<>();

  @Option(
      names = "--keep-days",
      paramLabel = "N",
      description =
          "Treat FILE as a directory. Add a backup with the time in its name, and then delete those"
              + " of the same ensemble that are older than N days. The newest N always stay.")
  private @Nullable Integer keepDays;

  @Override
  public Integer call() throws IOException, InterruptedException {
    String file = words.get(words.size() - 1);
    if (BackupDownload.isUrl(file)) {
      throw new IllegalArgumentException("expected a FILE after the URL, found none");
    }
    urls = words.size() == 2 ? words.get(0) : Survey.adminUrls(quorate.client);
    SnapshotMeta meta;
    if (keepDays != null) {
      meta = saveInDirectory(Path.of(file).toAbsolutePath(), keepDays);
    } else {
      meta = file.equals("-") ? download(context().out()) : save(Path.of(file).toAbsolutePath());
    }
    if (context().out().checkError()) {
      return ExitCodes.OUTPUT;
    }
    quorate.remark(
        "saved the state at %s (%s), digest %016x"
            .formatted(
                Zxid.format(meta.zxid()), Instant.ofEpochMilli(meta.timeMillis()), meta.digest()));
    try {
      BackupDownload.confirm(sender, quorate.client);
    } catch (IOException e) {
      quorate.remark(
          "warning: the metrics of %s do not show this backup: %s"
              .formatted(sender, FailureMessages.reason(e)));
    }
    return ExitCodes.OK;
  }

  private SnapshotMeta saveInDirectory(Path path, int days) throws IOException {
    if (days < 1) {
      throw new IllegalArgumentException("--keep-days: expected at least 1, found " + days);
    }
    if (!Files.isDirectory(path)) {
      throw new IllegalArgumentException(path + ": expected an existing directory for --keep-days");
    }
    BackupDirectory directory = new BackupDirectory(path);
    Instant now = Instant.now();
    SnapshotMeta meta = save(path, saved -> directory.fileFor(now, saved.clusterId()));
    quorate.print(directory.fileFor(now, meta.clusterId()).toString());
    directory.deleteBefore(now.minus(Duration.ofDays(days)), meta.clusterId(), days);
    return meta;
  }

  private SnapshotMeta download(OutputStream out) throws IOException {
    BackupDownload download = BackupDownload.open(urls, quorate.client, context()::printPhase);
    sender = download.url();
    try (InputStream in = download.body()) {
      return SavedState.copy(in, "the answer of " + sender, out, context()::printPhase);
    } catch (IOException e) {
      throw new IOException(
          "The transfer failed: " + FailureMessages.reason(e) + ". Repeat the backup.", e);
    }
  }

  private SnapshotMeta save(Path target) throws IOException {
    Path directory = target.getParent();
    if (directory == null
        || (Files.exists(target) && !Files.isRegularFile(target, LinkOption.NOFOLLOW_LINKS))) {
      throw new IllegalArgumentException(
          target + ": expected a regular file or -, found a directory, a link or a device");
    }
    return save(directory, saved -> target);
  }

  /** Creates or replaces a file atomically and durably. Only its owner can read the new one. */
  private SnapshotMeta save(Path directory, Function<SnapshotMeta, Path> target)
      throws IOException {
    Path temporary = PrivateFiles.createTemporary(directory, "quorate-backup.");
    temporary.toFile().deleteOnExit(); // after Ctrl-C
    try (FileChannel written = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
      SnapshotMeta meta = download(Channels.newOutputStream(written));
      context().printPhase("Waiting for the disk");
      written.force(true);
      Files.move(temporary, target.apply(meta), StandardCopyOption.ATOMIC_MOVE);
      RealDisk.syncNames(directory);
      return meta;
    } finally {
      Files.deleteIfExists(temporary);
    }
  }
}
