package io.quorate.recipes.internal.disk;

import static io.quorate.recipes.internal.EnsembleFixture.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.QuorateClient;
import io.quorate.recipes.internal.EnsembleFixture;
import io.quorate.server.faults.CapturedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Goal: a reader gets a whole copy of its own data, or none. Method: real files and no server. */
class CopyFileTest {
  private static final String SERVER = "127.0.0.1:1";

  @TempDir private Path path;
  private final List<QuorateClient> clients = new ArrayList<>();

  @AfterEach
  void closeClients() {
    clients.forEach(EnsembleFixture::closeBeside);
  }

  private CopyDirectory open(String servers) {
    QuorateClient client = QuorateClient.connect(servers);
    clients.add(client);
    return CopyDirectory.open(client, path.resolve("copy"));
  }

  private static CopyFile.Content content(String text) {
    return new CopyFile.Content(Map.of("key", text), Duration.ZERO);
  }

  private static Optional<String> text(CopyFile file) {
    return file.read().map(content -> content.entries().get("key"));
  }

  private Path onlyFile() throws IOException {
    try (Stream<Path> files = Files.list(path.resolve("copy"))) {
      List<Path> all = files.toList();
      assertThat(all).hasSize(1);
      return all.get(0);
    }
  }

  /** nacos#11151 and nacos#10271: the path of the file was unusable. */
  @Test
  void anySubjectAndText_surviveWithTheirAge_forTheOwnerOnly() throws IOException {
    CopyFile file = open(SERVER).file("../*:[ä" + "x".repeat(500));
    Map<String, String> entries = Map.of("checksum", " \0\n\\€", "a=b #", "", "", "x");
    file.write(new CopyFile.Content(entries, Duration.ofDays(3)));

    assertThat(file.read().orElseThrow().entries()).isEqualTo(entries);
    assertThat(file.read().orElseThrow().age()).isGreaterThan(Duration.ofDays(2));
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(onlyFile())))
        .isEqualTo("rw-------");
  }

  @Test
  void damageAtAnyByte_neverGivesOtherEntries() throws IOException {
    CopyFile file = open(SERVER).file("a");
    file.write(content("12345"));
    Path stored = onlyFile();
    byte[] whole = Files.readAllBytes(stored);
    for (int i = 0; i < whole.length; i++) {
      byte[] flipped = whole.clone();
      flipped[i] ^= 1;
      for (byte[] damaged : List.of(flipped, Arrays.copyOf(whole, i))) {
        Files.delete(stored);
        Files.write(stored, damaged);
        file.read().ifPresent(read -> assertThat(read.entries()).isEqualTo(Map.of("key", "12345")));
      }
    }
  }

  @Test
  void fileThatCannotBeRead_isNotUsed_andIsSetAsideBeforeAWrite() throws IOException {
    CopyFile file = open(SERVER).file("a");
    file.write(content("1"));
    Path stored = onlyFile();
    for (List<String> each :
        List.of(
            List.of("formatVersion=2\n", ".newer", "has version 2"),
            List.of("entry.key=1\n", ".unreadable", "it is damaged"))) {
      Files.writeString(stored, each.get(0));
      assertThat(file.read()).isEmpty();
      assertThat(get(file.peek())).isEmpty();

      try (CapturedLog log = new CapturedLog()) {
        file.write(content("2"));
        assertThat(log.text()).contains(each.get(2), stored.getFileName() + each.get(1));
      }

      assertThat(Path.of(stored + each.get(1))).hasContent(each.get(0));
      assertThat(text(file)).contains("2");
    }
  }

  @Test
  void fileOfVersion1_keepsItsName_andItsAddedField() throws IOException {
    CopyFile file = open(SERVER).file("config /a");
    Files.writeString(
        path.resolve("copy/config-a.f8c4413384f08a52.5cbf926b3e94e03e"),
        """
        checksum=7e13edd364d87fc0
        entry.key=1
        owner=ann
        servers=127.0.0.1\\:1
        source=config /a in the namespace /
        time=5
        """);
    assertThat(text(file)).contains("1");

    file.write(new CopyFile.Content(Map.of("other", "2"), Duration.ZERO));

    assertThat(file.read().orElseThrow().entries()).isEqualTo(Map.of("other", "2"));
    assertThat(Files.readAllLines(onlyFile()))
        .contains("owner=ann")
        .noneMatch(line -> line.startsWith("formatVersion"));
  }

  /** nacos#8163: the clients of two clusters used one file. */
  @Test
  void otherEnsembleOrNamespace_hasItsOwnCopy_butAChangedListOfServersKeepsIt() {
    open(SERVER + ",127.0.0.1:2").file("a").write(content("ours"));
    for (String other : List.of("127.0.0.1:3", SERVER + "/other")) {
      CopyFile file = open(other).file("a");
      assertThat(file.read()).isEmpty();
      file.write(content("theirs"));
    }
    assertThat(text(open("127.0.0.1:4," + SERVER).file("a"))).contains("ours");
  }

  /** dubbo#81, dubbo#2673, dubbo#9800 and nacos#477: writers got in each other's way. */
  @Test
  void writersInOneDirectory_alwaysLeaveAWholeFile() throws IOException {
    List<String> texts = List.of("a".repeat(20_000), "b".repeat(30_000));
    List<CompletableFuture<Void>> writers = new ArrayList<>();
    for (String text : texts) {
      CopyDirectory directory = open(SERVER);
      writers.add(
          CompletableFuture.runAsync(
              () -> {
                for (int i = 0; i < 10; i++) {
                  directory.file("a").write(content(text));
                  assertThat(text(directory.file("a")).orElseThrow()).isIn(texts);
                }
              },
              directory.disk));
    }
    writers.forEach(EnsembleFixture::get);
    assertThat(onlyFile()).isRegularFile();
  }

  /** dubbo#10402: the last of many changes was not saved. */
  @Test
  void changesWhileTheDiskHangs_doNotWait_andBecomeOneWrite() {
    CopyDirectory directory = open(SERVER);
    CompletableFuture<Boolean> recovered = new CompletableFuture<>();
    directory.disk.execute(() -> get(recovered));
    AtomicInteger writes = new AtomicInteger();
    for (int i = 1; i <= 100; i++) {
      String text = "" + i;
      directory
          .file("a")
          .save(
              () -> {
                writes.incrementAndGet();
                return Optional.of(content(text));
              });
    }
    recovered.complete(true);
    directory.flush();

    assertThat(writes).hasValue(1);
    assertThat(text(directory.file("a"))).contains("100");
  }

  /** dubbo#5157: no file appeared, and nothing said so. */
  @Test
  void unwritableDirectory_refusesTheStart_andARunningClientRecovers() throws IOException {
    CopyDirectory running = open(SERVER);
    Files.delete(running.path);
    Files.createFile(running.path);
    assertThatThrownBy(() -> open(SERVER)).hasMessageContaining("Choose a writable directory");
    running.file("a").save(() -> Optional.of(content("1")));
    running.flush();

    Files.delete(running.path);
    running.file("a").save(() -> Optional.of(content("1")));
    running.flush();
    assertThat(text(running.file("a"))).contains("1");
  }

  @Test
  void temporaryFileOfACrash_isDeleted() throws IOException {
    CopyDirectory directory = open(SERVER);
    Files.setLastModifiedTime(directory.newTemporaryFile(), FileTime.fromMillis(1));
    Path inUse = directory.newTemporaryFile();
    open(SERVER);
    assertThat(onlyFile()).isEqualTo(inUse);
  }
}
