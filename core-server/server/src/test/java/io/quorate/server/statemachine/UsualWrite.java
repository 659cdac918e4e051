package io.quorate.server.statemachine;

import io.quorate.data.Identity;
import io.quorate.data.internal.WriteOp;
import java.util.List;

/** Builds writes that keep their answers, obey quotas, and have no memory ceiling. */
public final class UsualWrite {
  private UsualWrite() {}

  public static Command.Write of(
      long session,
      long attachZxid,
      long number,
      long confirmedUpTo,
      List<Identity> identities,
      WriteOp op) {
    return new Command.Write(
        session,
        attachZxid,
        number,
        confirmedUpTo,
        identities,
        op,
        true,
        true,
        Command.Write.NO_CEILING);
  }

  /** Builds the write of a client without any identity. */
  public static Command.Write of(
      long session, long attachZxid, long number, long confirmedUpTo, WriteOp op) {
    return of(session, attachZxid, number, confirmedUpTo, List.of(), op);
  }
}
