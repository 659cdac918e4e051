package io.quorate.server.cli.io;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclEntryPermission;
import java.nio.file.attribute.AclEntryType;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.UUID;

/** Creates files for secrets, which only their owner can read. */
public final class PrivateFiles {
  private static final String OWNER_ONLY = "rw-------";

  private PrivateFiles() {}

  /** Creates an empty file. Fails if it exists, or if its file system has no permissions. */
  public static Path create(Path file) throws IOException {
    if (isPosix(file)) {
      return Files.createFile(
          file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(OWNER_ONLY)));
    }
    // The first file only reveals the owner. Another user could open it and read its later content.
    Files.createFile(file);
    List<AclEntry> acl;
    try {
      acl = ownerOnlyAcl(file);
    } finally {
      Files.delete(file);
    }
    return restrict(Files.createFile(file, new InitialAcl("acl:acl", acl)));
  }

  /** Creates an empty file with a random name. */
  public static Path createTemporary(Path directory, String prefix) throws IOException {
    return create(directory.resolve(prefix + UUID.randomUUID() + ".tmp"));
  }

  /** Removes the permissions of all other users, including inherited ones. */
  public static Path restrict(Path file) throws IOException {
    return isPosix(file)
        ? Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(OWNER_ONLY))
        : Files.setAttribute(file, "acl:acl", ownerOnlyAcl(file));
  }

  private static boolean isPosix(Path file) {
    return file.getFileSystem().supportedFileAttributeViews().contains("posix");
  }

  private static List<AclEntry> ownerOnlyAcl(Path file) throws IOException {
    if (!Files.getFileStore(file).supportsFileAttributeView("acl")) {
      throw new FileSystemException(
          file.toString(),
          null,
          "this file system cannot keep a file private. Choose a directory on another one");
    }
    return List.of(
        AclEntry.newBuilder()
            .setType(AclEntryType.ALLOW)
            .setPrincipal(Files.getOwner(file))
            .setPermissions(AclEntryPermission.values())
            .build());
  }

  private record InitialAcl(String name, List<AclEntry> value)
      implements FileAttribute<List<AclEntry>> {}
}
