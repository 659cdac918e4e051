package io.quorate.server.json;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import com.fasterxml.jackson.databind.util.StdConverter;
import io.quorate.data.internal.ServerStatus;
import io.quorate.data.internal.Zxid;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.HexFormat;

/**
 * Writes records as one line of JSON. The first call is slow, because it loads Jackson's mapper.
 */
public final class JsonLine {
  private static final ObjectMapper MAPPER =
      new ObjectMapper(FlatJson.newFactory())
          .setVisibility(PropertyAccessor.IS_GETTER, Visibility.NONE)
          .registerModule(
              new SimpleModule().addSerializer(Instant.class, ToStringSerializer.instance))
          .addMixIn(ServerStatus.class, HexFields.class)
          .addMixIn(ServerStatus.Peer.class, HexFields.class);

  private JsonLine() {}

  public static String of(Record value) {
    try {
      return MAPPER.writeValueAsString(value);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** These fields of a status are strings, because many parsers keep only 53 bits of a number. */
  interface HexFields {
    @JsonSerialize(converter = AsZxid.class)
    long durableZxid();

    @JsonSerialize(converter = AsZxid.class)
    long appliedZxid();

    @JsonSerialize(converter = AsZxid.class)
    long snapshotZxid();

    @JsonSerialize(converter = AsZxid.class)
    long committedZxid();

    @JsonSerialize(converter = AsZxid.class)
    long leaderZxid();

    @JsonSerialize(converter = AsZxid.class)
    long matchZxid();

    @JsonSerialize(converter = AsHex.class)
    long digest();

    @JsonSerialize(converter = AsHex.class)
    long clusterId();

    @JsonSerialize(converter = AsHex.class)
    long startId();
  }

  static final class AsZxid extends StdConverter<Long, String> {
    @Override
    public String convert(Long zxid) {
      return Zxid.format(zxid);
    }
  }

  static final class AsHex extends StdConverter<Long, String> {
    @Override
    public String convert(Long bits) {
      return HexFormat.of().toHexDigits(bits.longValue());
    }
  }
}
