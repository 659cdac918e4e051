package io.quorate.server.cli;

import io.quorate.data.Zxid;
import io.quorate.server.backup.SavedState;
import io.quorate.server.replication.SnapshotMeta;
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
import java.time.Instant;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code quorate backup}. */
@Command(
    name = "backup",
    description = {
      "Saves the state of a running ensemble, with all writes that were acknowledged before. It"
          + " needs the role operator. See docs/operations/backup.md.",
      "--timeout limits each wait for the server, not the whole transfer.",
      "Exit codes: 0 the backup is complete and verified; 1 the login was refused, or the data is"
          + " damaged; 69 no server sent a backup, or the file cannot be written."
    })
final class BackupCommand implements Callable<Integer> {
  private final QuorateCommand quorate;

  @Parameters(
      index = "0",
      paramLabel = "URL",
      description =
          "Admin port of a server, such as http://127.0.0.1:9181. Several URLs, separated by"
              + " commas, are tried in turn.")
  private String urls = "";

  @Parameters(
      index = "1",
      paramLabel = "FILE",
      description = "Replaced when the new backup is verified; - for standard output.")
  private String file = "";

  BackupCommand(QuorateCommand quorate) {
    this.quorate = quorate;
  }

  @Override
  public Integer call() throws IOException {
    CliContext context = quorate.context();
    SnapshotMeta meta =
        file.equals("-") ? download(context.out()) : save(Path.of(file).toAbsolutePath());
    if (context.out().checkError()) {
      return ExitCodes.OUTPUT;
    }
    context
        .err()
        .println(
            "saved the state at %s (%s), digest %016x"
                .formatted(
                    Zxid.format(meta.zxid()),
                    Instant.ofEpochMilli(meta.timeMillis()),
                    meta.digest()));
    return ExitCodes.OK;
  }

  private SnapshotMeta download(OutputStream out) throws IOException {
    try (InputStream in = BackupDownload.open(urls, quorate.client)) {
      try {
        return SavedState.copy(in, "the answer of the server", out);
      } catch (IOException e) {
        throw new IOException("The transfer failed: " + Cli.reason(e) + ". Repeat the backup.", e);
      }
    }
  }

  /** Replaces the file atomically and durably. Only its owner can read the new one. */
  private SnapshotMeta save(Path target) throws IOException {
    Path directory = target.getParent();
    if (directory == null
        || (Files.exists(target) && !Files.isRegularFile(target, LinkOption.NOFOLLOW_LINKS))) {
      throw new IllegalArgumentException(
          target + ": expected a regular file or -, found a directory, a link or a device");
    }
    Path temporary = Files.createTempFile(directory, target.getFileName() + ".", ".tmp");
    temporary.toFile().deleteOnExit(); // after Ctrl-C
    try (FileChannel written = FileChannel.open(temporary, StandardOpenOption.WRITE);
        FileChannel names = FileChannel.open(directory)) {
      SnapshotMeta meta = download(Channels.newOutputStream(written));
      written.force(true);
      Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
      names.force(true);
      return meta;
    } finally {
      Files.deleteIfExists(temporary);
    }
  }
}
