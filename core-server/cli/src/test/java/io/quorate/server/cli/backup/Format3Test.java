package io.quorate.server.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Move;
import io.quorate.client.Moved;
import io.quorate.client.Op;
import io.quorate.client.QuorateClient;
import io.quorate.server.backup.Moment;
import io.quorate.server.backup.SavedState;
import io.quorate.server.backup.Survivors;
import io.quorate.server.statemachine.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** This build opens the stored operations of format 3. See the README beside the files. */
class Format3Test {
  @TempDir private Path folder;

  @Test
  void logSnapshotAndBackup_giveTheOldOutcomesAndState() throws IOException {
    try (StoredFiles files = new StoredFiles("3", folder);
        InputStream backup = Files.newInputStream(files.folder.resolve("ensemble.backup"))) {
      Path data = folder.resolve("data");
      StateMachine replayed = new StateMachine();

      assertThat(StateListing.ofLog(data, replayed))
          .containsExactlyElementsOf(Files.readAllLines(folder.resolve("log.txt")));
      assertThat(
              List.of(
                  replayed,
                  new Survivors(List.of(data), Moment.END, phase -> {}).saved().state(),
                  SavedState.read(backup, "the backup").state()))
          .map(StateListing::of)
          .containsOnly(Files.readAllLines(folder.resolve("state.txt")));
    }
  }

  @Test
  void server_movesTheOldChildren() throws IOException, InterruptedException {
    try (StoredFiles files = new StoredFiles("3", folder)) {
      files.start("data");
      files.awaitServing();

      try (QuorateClient admin = files.admin()) {
        Move due = Move.first("/early/a", "/early/b").limit(9).onlyDue().withData();
        assertThat(admin.multi(Op.move(due)).moved(0).children())
            .map(Moved.Child::data)
            .containsExactly(new byte[] {4}, new byte[] {5});
      }
    }
  }
}
