package io.quorate.server.http;

import io.quorate.recipes.Codec;
import io.quorate.recipes.CodecException;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** The data of a znode as text, or in Base64 if it is not UTF-8. Both are null without data. */
record EncodedValue(@Nullable String value, @Nullable String valueBase64) {
  static EncodedValue of(byte @Nullable [] data) {
    return of(data, Codec.TEXT);
  }

  static EncodedValue of(byte @Nullable [] data, Codec<String> codec) {
    try {
      return new EncodedValue(data == null ? null : codec.decode(data), null);
    } catch (CodecException e) {
      return new EncodedValue(null, Base64.getEncoder().encodeToString(data));
    }
  }
}
