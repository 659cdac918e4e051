package io.quorate.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which backups {@code --keep-days} deletes. */
class BackupDirectoryTest {
  private static final Instant NOW = Instant.parse("2026-03-30T02:00:00Z");

  @TempDir private Path path;

  private Path backup(int daysAgo, long clusterId) throws IOException {
    return Files.createFile(
        new BackupDirectory(path).fileFor(NOW.minus(Duration.ofDays(daysAgo)), clusterId));
  }

  @Test
  void oldBackups_ofTheSameEnsemble_areDeleted_exceptTheNewest() throws IOException {
    Path deleted = backup(20, 2);
    Path[] kept = {
      backup(19, 2), backup(0, 2), backup(25, 1), Files.createFile(path.resolve("monday.backup"))
    };

    new BackupDirectory(path).deleteBefore(NOW.minus(Duration.ofDays(2)), 2, 2);

    assertThat(deleted).doesNotExist();
    assertThat(kept).allMatch(Files::exists);
  }
}
