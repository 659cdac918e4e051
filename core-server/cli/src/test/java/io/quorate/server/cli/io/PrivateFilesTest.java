package io.quorate.server.cli.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.server.cli.FileAssertions;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Goal: a file for a secret is private, or is not created. */
class PrivateFilesTest {
  @TempDir private Path directory;

  @Test
  void existingFile_isKept() throws IOException {
    Path file = Files.writeString(PrivateFiles.create(directory.resolve("token")), "secret");

    assertThatThrownBy(() -> PrivateFiles.create(file))
        .isInstanceOf(FileAlreadyExistsException.class);
    FileAssertions.assertPrivate(file);
    assertThat(file).hasContent("secret");
  }

  @Test
  void fileSystemWithoutPermissions_isRefused() throws IOException {
    try (var zip =
        FileSystems.newFileSystem(directory.resolve("a.zip"), Map.of("create", "true"))) {
      assertThatThrownBy(() -> PrivateFiles.create(zip.getPath("token")))
          .hasMessageContaining("cannot keep a file private");
      assertThat(zip.getPath("token")).doesNotExist();
    }
  }
}
