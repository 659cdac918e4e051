package io.quorate.server.zookeeper.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.data.ZnodeStat;
import io.quorate.server.base.ByteWriter;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes a frame: its length, and then fields in the format of {@link RecordReader}. */
final class RecordWriter {
  private static final int INITIAL_BYTES = 128;

  private final ByteWriter out;

  RecordWriter() {
    this(INITIAL_BYTES);
  }

  /**
   * @param bytes the expected size of the frame
   */
  RecordWriter(int bytes) {
    out = new ByteWriter(bytes).putInt(0);
  }

  RecordWriter int32(int value) {
    out.putInt(value);
    return this;
  }

  RecordWriter int64(long value) {
    out.putLong(value);
    return this;
  }

  RecordWriter bool(boolean value) {
    out.putBoolean(value);
    return this;
  }

  RecordWriter buffer(byte @Nullable [] bytes) {
    out.putBytes(bytes);
    return this;
  }

  RecordWriter string(String text) {
    return buffer(text.getBytes(UTF_8));
  }

  <T> RecordWriter list(List<T> elements, Consumer<T> element) {
    out.putList(elements, element);
    return this;
  }

  RecordWriter strings(List<String> strings) {
    return list(strings, this::string);
  }

  RecordWriter acl(List<Acl> acl) {
    return list(acl, entry -> int32(entry.permissions()).identity(entry.identity()));
  }

  RecordWriter identity(Identity identity) {
    return string(identity.scheme()).string(identity.id());
  }

  RecordWriter stat(ZnodeStat stat) {
    int64(stat.czxid()).int64(stat.mzxid()).int64(stat.ctimeMillis()).int64(stat.mtimeMillis());
    int32(stat.version()).int32(stat.cversion()).int32(stat.aversion());
    int64(stat.ephemeralOwner()).int32(stat.dataLength()).int32(stat.numChildren());
    return int64(stat.pzxid());
  }

  /** Returns the complete frame. */
  byte[] frame() {
    out.setInt(0, out.length() - Integer.BYTES);
    return out.toBytes();
  }
}
