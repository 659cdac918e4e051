package io.quorate.server.storage.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.server.storage.Disk;
import io.quorate.server.storage.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.NonWritableChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the storage contract on real files, and adds the tests that need a real file system. */
class RealFileStorageTest extends FileStorageContract {
  @TempDir Path directory;
  private RealDisk disk;

  @BeforeEach
  void open() {
    disk = RealDisk.open(directory.resolve("data"));
  }

  @AfterEach
  void close() {
    storage.close();
    disk.close();
  }

  @Override
  Disk disk() {
    return disk;
  }

  @Test
  void directoryInUse_isRefusedToASecondServer() {
    assertThatThrownBy(() -> RealDisk.open(directory.resolve("data")))
        .isInstanceOf(StorageException.class)
        .hasMessageContaining("in use");
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no file modes")
  void newDirectory_isForItsOwnerAlone() throws IOException {
    assertThat(Files.getPosixFilePermissions(directory.resolve("data")))
        .isEqualTo(PosixFilePermissions.fromString("rwx------"));
  }

  /** A container volume may belong to root, and the server may only be in its group. */
  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no file modes")
  void existingDirectory_isClosedToOthers_butNotToItsGroup_alsoBehindALink() throws IOException {
    Path volume = Files.createDirectory(directory.resolve("volume"));
    int groupWritableAndSetgid = 02775;
    Files.setAttribute(volume, "unix:mode", groupWritableAndSetgid);
    Path link = Files.createSymbolicLink(directory.resolve("link"), volume);

    RealDisk.open(link).close();

    assertThat((int) Files.getAttribute(volume, "unix:mode") & 07777).isEqualTo(02770);
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no file modes")
  void sharedDirectory_keepsItsMode_andHidesTheData() throws IOException {
    Path shared = Files.createDirectory(directory.resolve("tmp"));
    Files.setAttribute(shared, "unix:mode", 01777);
    Path old = Files.createDirectory(shared.resolve("history-1"));
    Files.setAttribute(old, "unix:mode", 0755);

    try (RealDisk disk = RealDisk.open(shared)) {
      disk.createDirectory("history-2");
    }

    assertThat((int) Files.getAttribute(shared, "unix:mode") & 07777).isEqualTo(01777);
    for (String name : List.of("history-1", "history-2")) {
      assertThat((int) Files.getAttribute(shared.resolve(name), "unix:mode") & 0007).isZero();
    }
  }

  @Test
  void nameOutsideTheDirectory_isRefused() {
    assertThatThrownBy(() -> disk.open("../other")).isInstanceOf(StorageException.class);
    assertThatThrownBy(() -> disk.create("/tmp/other")).isInstanceOf(StorageException.class);
  }

  @Test
  void readOnlyDisk_changesNothing() throws IOException {
    start();
    Disk readOnly = RealDisk.openReadOnly(directory.resolve("data"));
    assertThatThrownBy(() -> readOnly.create("x")).hasMessageContaining("reading only");
    assertThatThrownBy(() -> readOnly.delete("superblock")).hasMessageContaining("reading only");
    try (Disk.File file = readOnly.open("superblock")) {
      assertThatThrownBy(() -> file.write(0, ByteBuffer.allocate(1)))
          .isInstanceOf(NonWritableChannelException.class);
      assertThat(file.length()).isPositive();
    }
  }
}
