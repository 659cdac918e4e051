package io.quorate.recipes;

/**
 * Turns values into the data of a znode and back. An implementation must be thread-safe, and must
 * not keep the arrays that it gets.
 *
 * <p>The writer can be older or newer than the reader. So a codec should ignore unknown fields. For
 * security, it must not create objects of a class that the data names.
 *
 * @param <T> the type of the values
 */
public interface Codec<T> {

  /** Stores bytes as they are. It does not copy them, so do not change the arrays. */
  Codec<byte[]> BYTES = of("bytes", value -> value, bytes -> bytes);

  /** Stores text in UTF-8. Refuses malformed data, and text with an unpaired surrogate. */
  Codec<String> TEXT = of("text", Utf8::encode, Utf8::decode);

  /**
   * {@return the data that stores a value}
   *
   * @param value the value to write
   * @throws CodecException if the value cannot be written
   */
  byte[] encode(T value);

  /**
   * {@return the value that the data stores}
   *
   * @param bytes the data; can be empty, but not null
   * @throws CodecException if the bytes are not a value of this type
   */
  T decode(byte[] bytes);

  /**
   * {@return a codec made of two functions} Their exceptions become a {@link CodecException}.
   *
   * @param <T> the type of the values
   * @param what describes the type of the values, for messages
   * @param encoder writes a value
   * @param decoder reads a value
   */
  static <T> Codec<T> of(String what, Encoder<? super T> encoder, Decoder<? extends T> decoder) {
    return new Codec<>() {
      @Override
      public byte[] encode(T value) {
        try {
          return encoder.encode(value);
        } catch (Exception | Error e) {
          throw failed("the value cannot be written as " + what, e);
        }
      }

      @Override
      public T decode(byte[] bytes) {
        try {
          return decoder.decode(bytes);
        } catch (Exception | Error e) {
          throw failed(bytes.length + " bytes cannot be read as " + what, e);
        }
      }
    };
  }

  private static CodecException failed(String how, Throwable cause) {
    // The message of an Error may be no more than the name of a class.
    String reason = cause instanceof Error ? cause.toString() : String.valueOf(cause.getMessage());
    return new CodecException(how + ": " + reason, cause);
  }

  /**
   * Writes a value.
   *
   * @param <T> the type of the values
   */
  @FunctionalInterface
  interface Encoder<T> {
    /**
     * {@return the data that stores a value}
     *
     * @param value the value to write
     * @throws Exception if the value cannot be written
     */
    byte[] encode(T value) throws Exception;
  }

  /**
   * Reads a value.
   *
   * @param <T> the type of the values
   */
  @FunctionalInterface
  interface Decoder<T> {
    /**
     * {@return the value that the data stores}
     *
     * @param bytes the data; can be empty, but not null
     * @throws Exception if the bytes are not a value of this type
     */
    T decode(byte[] bytes) throws Exception;
  }

  /**
   * {@return the usual codec for a class} It is {@link #TEXT} for {@code String}, {@link #BYTES}
   * for {@code byte[]}, and {@link Json#of} for any other class.
   *
   * @param <T> the type of the values
   * @param type the class of the values
   */
  @SuppressWarnings("unchecked") // the class says what T is
  static <T> Codec<T> of(Class<T> type) {
    return type == String.class
        ? (Codec<T>) TEXT
        : type == byte[].class ? (Codec<T>) BYTES : Json.of(type);
  }
}
