package io.quorate.recipes.internal.stored;

import io.quorate.recipes.Codec;
import io.quorate.recipes.CodecException;
import io.quorate.recipes.UnreadableRecordException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Turns a stored record into data and back. Thread-safe.
 *
 * @param <T> the type of the record
 */
public interface RecordCodec<T> {
  byte[] encode(T value);

  /**
   * Reads a record.
   *
   * @param path for the message of a refusal
   * @throws UnreadableRecordException if the data is damaged or has a newer version
   */
  T decode(String path, byte @Nullable [] data);

  /** Returns a codec for a record without fields, which therefore has no version either. */
  static <T> RecordCodec<T> plain(StoredFormat format, Codec<T> codec) {
    return new RecordCodec<>() {
      @Override
      public byte[] encode(T value) {
        return codec.encode(value);
      }

      @Override
      public T decode(String path, byte @Nullable [] data) {
        try {
          return codec.decode(Objects.requireNonNullElse(data, new byte[0]));
        } catch (CodecException e) {
          throw format.damaged(path, String.valueOf(e.getMessage()), e);
        }
      }
    };
  }
}
