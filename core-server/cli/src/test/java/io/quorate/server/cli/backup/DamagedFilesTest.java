package io.quorate.server.cli.backup;

import static io.quorate.server.cli.io.ExitCodes.FAILED;
import static io.quorate.server.cli.io.ExitCodes.OK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.QuorateClient;
import io.quorate.server.cli.CommandRun;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.status.NodeStatus;
import io.quorate.server.storage.file.StoreChecker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Damages each file of a data directory and a backup in each way. Either nothing is lost, or the
 * command fails.
 */
@Tag("slow")
class DamagedFilesTest extends BackupFixture {
  private NodeStatus end;

  /** Writes a log with or without snapshots, and then a backup. */
  private void write(int znodes, int snapshotEvery) throws Exception {
    settings = settings.with("snapshot.every.commands", snapshotEvery);
    startEnsemble("data", 1);
    QuorateClient client = client(1);
    for (int i = 0; i < znodes; i += 10) {
      createMany(client, "/" + i, 10);
    }
    closeClients();
    backup(1);
    end = awaitEqualStates();
    server(1).close();
  }

  private static byte[] zeroed(byte[] bytes, int from, int to) {
    byte[] copy = bytes.clone();
    Arrays.fill(copy, from, to, (byte) 0);
    return copy;
  }

  @Test
  void newestSegmentZeroedAfterItsHeaders_isNotSound_andTheServerDoesNotStart() throws Exception {
    write(20, 100_000);
    Path newest = segments("data-1").get(0);
    byte[] bytes = Files.readAllBytes(newest);
    Files.write(newest, zeroed(bytes, 8192, bytes.length));

    assertThat(run(FAILED, "check", path("data-1")).out())
        .contains("entries are lost", "NOT SOUND");
    assertThatThrownBy(() -> start("data", 1))
        .hasMessageContaining(newest.getFileName().toString());
  }

  @ParameterizedTest
  @CsvSource({"20, 100000", "140, 50"})
  void anyDamageOfAnyFile_losesNothingOrFails(int znodes, int snapshotEvery) throws Exception {
    write(znodes, snapshotEvery);
    String digest = digestText(end.digest());
    Path data = directory.resolve("data-1");
    BooleanSupplier restoresAllOrFails =
        () -> {
          CommandRun run = CommandRun.of("", "restore", path("backup"), "--dry-run");
          return run.exitCode() == OK
              ? run.out().contains(digest)
              : !run.messages().isEmpty() && run.exitCode() != ExitCodes.INTERNAL;
        };
    BooleanSupplier hasAllOrIsNotSound =
        () ->
            !StoreChecker.check(data).sound()
                || CommandRun.of("", "recover", data.toString()).out().contains(digest);

    List<String> silent = new ArrayList<>(silentDamage(data, hasAllOrIsNotSound));
    silent.addAll(silentDamage(directory.resolve("backup"), restoresAllOrFails));

    assertThat(silent).isEmpty();
  }

  /** Damages one file after the other, and returns the cases that break a rule. */
  private List<String> silentDamage(Path root, BooleanSupplier rule) throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.walk(root)) {
      files = all.filter(Files::isRegularFile).toList();
    }
    List<String> silent = new ArrayList<>();
    for (Path file : files) {
      byte[] intact = Files.readAllBytes(file);
      Files.delete(file);
      if (!rule.getAsBoolean()) {
        silent.add(directory.relativize(file) + " deleted");
      }
      for (Map.Entry<String, byte[]> damage : damages(intact).entrySet()) {
        Files.write(file, damage.getValue());
        if (!rule.getAsBoolean()) {
          silent.add(directory.relativize(file) + " " + damage.getKey());
        }
      }
      Files.write(file, intact);
    }
    return silent;
  }

  /** The offsets are those of a segment of 64 KiB: its headers, slots and entries. */
  private static Map<String, byte[]> damages(byte[] bytes) {
    Map<String, byte[]> damages = new TreeMap<>();
    int entries = 24_576;
    for (int at : new int[] {0, 44, 4096, 8192, 8192 + 32, entries, bytes.length / 2}) {
      if (at < bytes.length) {
        damages.put("truncated to " + at, Arrays.copyOf(bytes, at));
        damages.put("zeroed after " + at, zeroed(bytes, at, bytes.length));
      }
    }
    if (bytes.length > entries + 4096) {
      damages.put("without slots and first entries", zeroed(bytes, 8192, entries + 20));
      int second = ByteBuffer.wrap(bytes).getInt(8192 + 32 + 16);
      if (second > entries && second < bytes.length) {
        damages.put(
            "with only its first slot and entry",
            zeroed(zeroed(bytes, 8192 + 32, entries), second, bytes.length));
      }
    }
    return damages;
  }
}
