package io.quorate.server.statemachine;

/** A state matches its digest, but this build cannot decode a part of it. */
public final class UnreadableStateException extends IllegalArgumentException {
  /** The advice for a data directory with an intact snapshot or entry that cannot be decoded. */
  public static final String WAY_OUT =
      "If a build before format 1, such as 485b04a6, wrote it, start that build on this directory"
          + " and run 'quorate backup' with it. Then run 'quorate restore --convert' with this"
          + " build. See docs/operations/upgrade.md.";

  UnreadableStateException(String part, IllegalArgumentException cause) {
    super(part + " cannot be read: " + cause.getMessage(), cause);
  }
}
