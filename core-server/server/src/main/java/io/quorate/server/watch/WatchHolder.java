package io.quorate.server.watch;

import io.quorate.protocol.message.ServerMessage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A connection that has watches, or events that wait to be sent. */
final class WatchHolder {
  final long connectionId;

  /** By id, in the order of their registration. */
  final Map<Long, WatchIndex.Watch> watches = new LinkedHashMap<>();

  long bytes;

  /** Its events of the newest entry; null if there are none. */
  @Nullable List<ServerMessage.Fired> heard;

  /** Whether its events were dropped because there were too many. */
  boolean cut;

  boolean gone;

  WatchHolder(long connectionId) {
    this.connectionId = connectionId;
  }
}
