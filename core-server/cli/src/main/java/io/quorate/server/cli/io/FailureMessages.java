package io.quorate.server.cli.io;

import io.quorate.client.OutcomeUnknownException;
import io.quorate.client.ProtectedException;
import io.quorate.client.QuorateException;
import io.quorate.client.RequestTooLargeException;
import io.quorate.client.SessionLostException;
import io.quorate.client.UnavailableException;
import io.quorate.recipes.config.DocumentSyntaxException;
import io.quorate.recipes.config.internal.protocol.ValueWrites;
import io.quorate.server.backup.BackupException;
import io.quorate.server.config.ConfigException;
import io.quorate.server.storage.StorageException;
import io.quorate.server.zookeeper.migration.HandBackException;
import io.quorate.server.zookeeper.migration.ImportException;
import io.quorate.server.zookeeper.migration.ImportRequiredException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.stream.Collectors;

/** Turns exceptions into exit codes and messages. */
public final class FailureMessages {
  private FailureMessages() {}

  public static int exitCode(Exception failure) {
    if (failure instanceof CommandFailure known) {
      return known.exitCode();
    }
    if (failure instanceof ConfigException) {
      return ExitCodes.CONFIG;
    }
    if (failure instanceof UnavailableException
        || failure instanceof SessionLostException
        || failure instanceof OutcomeUnknownException
        || failure instanceof StorageException
        || failure instanceof UncheckedIOException
        || failure instanceof IOException) {
      return ExitCodes.UNAVAILABLE;
    }
    if (failure instanceof QuorateException
        || failure instanceof DocumentSyntaxException
        || failure.getCause() instanceof RequestTooLargeException
        || failure instanceof ImportException
        || failure instanceof HandBackException
        || failure instanceof BackupException) {
      return ExitCodes.FAILED;
    }
    return failure instanceof IllegalArgumentException ? ExitCodes.USAGE : ExitCodes.INTERNAL;
  }

  /** Describes an error in one line. Only our own messages can have several, for text to copy. */
  public static String describe(Exception failure) {
    if (failure instanceof CommandFailure || failure instanceof ImportRequiredException) {
      return String.valueOf(failure.getMessage());
    }
    if (failure instanceof UncheckedIOException
        && failure.getCause() instanceof IOException cause) {
      return describe(cause);
    }
    if (failure instanceof FileSystemException file) {
      return file.getFile() + ": " + reason(file);
    }
    if (failure instanceof ProtectedException refusal) {
      return TextTable.printable(refusal.path()) + ": " + ValueWrites.POLICY_HINT;
    }
    String message = failure.getMessage();
    return message == null
        ? failure.getClass().getSimpleName()
        : TextTable.printable(
            message
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .collect(Collectors.joining("; ")));
  }

  /** Returns what the user can do about the failure of a command; often nothing. */
  public static String advice(Exception failure) {
    return failure instanceof UnavailableException ? " (check --connect or QUORATE_CONNECT)" : "";
  }

  /** Returns why a file cannot be used. Java's message often contains only the file. */
  public static String reason(IOException failure) {
    if (failure instanceof NoSuchFileException) {
      return "no such file or directory";
    }
    if (failure instanceof AccessDeniedException) {
      return "permission denied";
    }
    if (failure instanceof FileAlreadyExistsException) {
      return "exists and is not a directory";
    }
    String reason =
        failure instanceof FileSystemException file ? file.getReason() : failure.getMessage();
    return reason == null ? "cannot be used" : reason;
  }
}
