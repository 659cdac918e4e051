package io.quorate.server.storage.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.server.backup.SavedState;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.replication.Recovered;
import io.quorate.server.storage.StorageException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: storage reads all released format versions, and the current format does not change.
 *
 * <p>Method: a data directory is checked in as text, with each file's length and its non-zero
 * bytes. Any change of that text is a format change and needs a new version. {@code
 * -Dquorate.rewrite=true} rewrites it for the next run.
 */
class GoldenFormatTest {
  private static final String FORMAT_1 = "/storage/format-1.txt";

  /** The same content from a development build, which called its format 1 as well. */
  private static final String FORMAT_0 = "/storage/format-0.txt";

  private static final String VERSIONS = "expected storage format 1.0, found 0.1";

  private final Bench bench = new Bench(1);
  private final List<LogEntry> entries = bench.entries(6, 24);

  @Test
  void presentFormat_isWrittenAsBefore() throws IOException {
    FileStorage storage = bench.storage();
    storage.recover();
    storage.saveHardState(Bench.hardState(3));
    storage.append(entries.subList(0, 4));
    storage.sync();
    Bench.snapshot(storage, entries.get(2));
    storage.append(entries.subList(4, 6));
    storage.sync();
    List<String> written = dump(bench.disk);
    if (Boolean.getBoolean("quorate.rewrite")) {
      Files.write(Path.of("src/test/resources" + FORMAT_1), written);
    }
    assertThat(written).isEqualTo(golden(FORMAT_1));
  }

  @Test
  void formatVersion1_isRead() throws IOException {
    SimDisk disk = load(golden(FORMAT_1));
    assertThat(StoreChecker.check(disk).findings()).isEmpty();
    FileStorage storage = bench.storage(disk);
    Recovered recovered = storage.recover();
    assertThat(recovered.hardState()).isEqualTo(Bench.hardState(3));
    assertThat(recovered.snapshot()).isEqualTo(Bench.meta(entries.get(2)));
    assertThat(recovered.holes()).isEmpty();
    assertThat(Bench.names(Bench.readAll(storage, recovered))).isEqualTo(Bench.names(entries));
    assertThat(Bench.readSnapshot(storage, entries.get(2).zxid()))
        .isEqualTo(Bench.blocks(entries.get(2)));
    assertThat(bench.reports).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"intact", "damaged", "missing"})
  void olderDirectory_isRefusedAndUntouched_whateverItsSuperblock(String superblock)
      throws IOException {
    SimDisk disk = load(golden(FORMAT_0));
    disk.put(Layout.IDENTITY + Layout.TEMPORARY, new byte[] {1});
    if (superblock.equals("damaged")) {
      disk.put(Layout.SUPERBLOCK, new byte[] {1});
    } else if (superblock.equals("missing")) {
      disk.delete(Layout.SUPERBLOCK);
    }
    List<String> before = dump(disk);

    assertThatThrownBy(() -> bench.storage(disk).recover())
        .isInstanceOf(StorageException.class)
        .hasMessageContainingAll(VERSIONS, "use an empty directory");
    assertThat(StoreChecker.check(disk).findings())
        .extracting(CheckReport.Finding::consequence)
        .containsExactly(CheckReport.Consequence.OTHER_VERSION);
    assertThat(dump(disk)).isEqualTo(before);
  }

  @Test
  void olderBackupAndLog_areNotTakenForDamaged(@TempDir Path data) throws IOException {
    SimDisk disk = load(golden(FORMAT_0));
    String history = Layout.history(1);
    Path copy = Files.createDirectory(data.resolve(history));
    for (String name : disk.list(history)) {
      Files.write(copy.resolve(name), disk.content(Layout.path(history, name)));
    }
    HistoryReader reader = HistoryReader.of(data, 1);

    assertThatThrownBy(() -> reader.continuesAfter(0))
        .hasMessageContainingAll("Another version", VERSIONS);
    try (InputStream backup = Files.newInputStream(reader.snapshot(entries.get(2).zxid()))) {
      assertThatThrownBy(() -> SavedState.read(backup, "backup"))
          .hasMessageContainingAll("Another version", VERSIONS);
    }
  }

  private static List<String> golden(String resource) throws IOException {
    try (InputStream in = GoldenFormatTest.class.getResourceAsStream(resource)) {
      assertThat(in).as(resource).isNotNull();
      return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    }
  }

  private static List<String> dump(SimDisk disk) {
    List<String> lines = new ArrayList<>();
    for (String file : disk.files()) {
      byte[] bytes = disk.content(file);
      lines.add(file + " " + bytes.length);
      for (int at = 0; at < bytes.length; at += 32) {
        int end = Math.min(bytes.length, at + 32);
        String hex = HexFormat.of().formatHex(bytes, at, end);
        if (!hex.matches("0*")) {
          lines.add(String.format(Locale.ROOT, "%8d %s", at, hex));
        }
      }
    }
    return lines;
  }

  private static SimDisk load(List<String> lines) {
    SimDisk disk = new SimDisk(new SplittableRandom(1)::nextLong);
    String file = "";
    byte[] bytes = new byte[0];
    for (String line : lines) {
      String[] words = line.trim().split(" ", -1);
      if (line.startsWith(" ")) {
        byte[] part = HexFormat.of().parseHex(words[1]);
        System.arraycopy(part, 0, bytes, Integer.parseInt(words[0]), part.length);
      } else {
        file = words[0];
        bytes = new byte[Integer.parseInt(words[1])];
      }
      disk.put(file, bytes);
    }
    return disk;
  }
}
