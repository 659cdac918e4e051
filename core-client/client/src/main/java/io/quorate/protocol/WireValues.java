package io.quorate.protocol;

import com.google.protobuf.ByteString;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.WatchKind;
import java.util.function.IntFunction;

/** Checks and converts the fields of messages. */
final class WireValues {
  private WireValues() {}

  static long atLeast(long minimum, long value, String field) throws ProtocolException {
    if (value < minimum) {
      throw new ProtocolException(
          "%s must be at least %d, found %d".formatted(field, minimum, value));
    }
    return value;
  }

  static void atMost(int maximum, int value, String what) throws ProtocolException {
    if (value > maximum) {
      throw new ProtocolException(
          ErrorCode.REQUEST_TOO_LARGE,
          "expected at most %d %s, found %d".formatted(maximum, what, value));
    }
  }

  static String clientName(String name) throws ProtocolException {
    atMost(Framing.CLIENT_NAME_CHARS_MAX, name.length(), "characters of client_name");
    return name;
  }

  static byte[] secret(ByteString secret) throws ProtocolException {
    if (secret.size() != Framing.SECRET_BYTES) {
      throw new ProtocolException(
          "expected a secret of %d bytes, found %d".formatted(Framing.SECRET_BYTES, secret.size()));
    }
    return secret.toByteArray();
  }

  /** Returns a kind that is not one-shot. */
  static WatchKind lastingWatchKind(int number) throws ProtocolException {
    WatchKind kind = known(WatchKind::ofWireNumber, number);
    if (kind.isOneShot()) {
      throw new ProtocolException("expected a persistent kind of watch, found " + kind);
    }
    return kind;
  }

  /** Returns the constant of an enum with this number. */
  static <T> T known(IntFunction<T> ofWireNumber, int number) throws ProtocolException {
    try {
      return ofWireNumber.apply(number);
    } catch (IllegalArgumentException e) {
      throw new ProtocolException(ErrorCode.UNIMPLEMENTED, String.valueOf(e.getMessage()));
    }
  }

  static ProtocolException unknown(String what) {
    return new ProtocolException(ErrorCode.UNIMPLEMENTED, "unknown kind of " + what);
  }
}
