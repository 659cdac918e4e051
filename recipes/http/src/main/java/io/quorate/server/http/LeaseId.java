package io.quorate.server.http;

import io.quorate.data.internal.Zxid;
import io.quorate.server.web.HttpProblem;
import java.util.HexFormat;

/** The id and the secret of a lease's session, as 48 hexadecimal digits. */
record LeaseId(String text) {
  private static final int ID_DIGITS = 16;

  static LeaseId of(long sessionId, byte[] secret) {
    return new LeaseId(HexFormat.of().toHexDigits(sessionId) + HexFormat.of().formatHex(secret));
  }

  static LeaseId in(Parameters parameters) {
    return new LeaseId(parameters.text("lease"));
  }

  long sessionId() {
    return HexFormat.fromHexDigitsToLong(text, 0, ID_DIGITS);
  }

  byte[] secret() {
    return HexFormat.of().parseHex(text, ID_DIGITS, text.length());
  }

  HttpProblem ended() {
    return HttpProblem.Code.LEASE_ENDED.because("The %s has ended. Create a new lease.", this);
  }

  HttpProblem spent() {
    return HttpProblem.Code.LEASE_ENDED.because(
        "The %s cannot be used again, because its request has failed or its znode is gone. Create a"
            + " new lease. If a release has kept it, acquire with the reuse of that answer.",
        this);
  }

  HttpProblem inUse(String znode) {
    return HttpProblem.Code.CONFLICT.because(
        "The %s already serves %.1000s. Create a new lease for each lock, leadership and instance.",
        this, znode);
  }

  /** Omits the secret. */
  @Override
  public String toString() {
    return "lease with the session " + Zxid.format(sessionId());
  }
}
