package io.quorate.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;

/** Checks of files that work on each platform. */
public final class FileAssertions {
  private FileAssertions() {}

  /** Fails unless only the owner and the operating system can use a file. */
  public static void assertPrivate(Path file) throws IOException {
    AclFileAttributeView view = Files.getFileAttributeView(file, AclFileAttributeView.class);
    if (view == null) {
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
          .as("%s", file)
          .isEqualTo("rw-------");
    } else {
      assertThat(view.getAcl())
          .as("%s", file)
          .map(entry -> entry.principal().getName())
          .isNotEmpty()
          .isSubsetOf(view.getOwner().getName(), "NT AUTHORITY\\SYSTEM");
    }
  }
}
