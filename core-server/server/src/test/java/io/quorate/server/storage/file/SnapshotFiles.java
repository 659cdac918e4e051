package io.quorate.server.storage.file;

import io.quorate.server.storage.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Reads the snapshots on a simulated disk directly, bypassing the storage. */
public final class SnapshotFiles {
  private SnapshotFiles() {}

  /** Returns the zxids of the intact snapshots, in order. */
  public static List<Long> intact(SimDisk disk) {
    List<Long> zxids = new ArrayList<>();
    for (String name : disk.files()) {
      if (name.endsWith(".snap")) {
        try {
          Disk.File file = new Bytes(disk.content(name));
          zxids.add(new SnapshotReader(file).verifyRest().meta().zxid());
        } catch (IllegalArgumentException | IOException e) {
          continue; // skip a damaged snapshot
        }
      }
    }
    zxids.sort(null);
    return zxids;
  }

  private record Bytes(byte[] content) implements Disk.File {
    @Override
    public long length() {
      return content.length;
    }

    @Override
    public int read(long offset, ByteBuffer into) {
      int count = (int) Math.max(0, Math.min(into.remaining(), content.length - offset));
      into.put(content, (int) Math.min(offset, content.length), count);
      return count;
    }

    @Override
    public void write(long offset, ByteBuffer from) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void sync() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
  }
}
