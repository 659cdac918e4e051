package io.quorate.server.sim;

import io.quorate.data.internal.OpResult;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.statemachine.ApplyResult;
import io.quorate.server.statemachine.Command;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * E7: a server answers a session at a zxid only if the latest attach up to that zxid bound the
 * session to it.
 */
final class OneServerAtATime extends Checker {
  /** For each session, the server that owns it from each zxid on. */
  private final Map<Long, TreeMap<Long, Integer>> servers = new HashMap<>();

  OneServerAtATime() {
    super("E7");
  }

  @Override
  void committed(int leader, long zxid, Command command, ApplyResult result) {
    if (result.answer() instanceof OpResult.Failure) {
      return;
    }
    if (command instanceof Command.OpenSession open) {
      moved(zxid, zxid, open.origin());
    } else if (command instanceof Command.AttachSession attach) {
      moved(attach.sessionId(), zxid, attach.origin());
    }
  }

  private void moved(long session, long zxid, int server) {
    servers.computeIfAbsent(session, id -> new TreeMap<>()).put(zxid, server);
  }

  @Override
  void responded(int server, long session, ServerMessage.Response response) {
    long zxid = response.zxid();
    TreeMap<Long, Integer> known = servers.get(session);
    Map.Entry<Long, Integer> newest = known == null ? null : known.floorEntry(zxid);
    require(
        newest == null
            || newest.getValue() == server
            || known.tailMap(zxid, false).containsValue(server),
        server,
        "answers session 0x%x as of 0x%x, which is at another server: %s; %s",
        session,
        zxid,
        newest,
        response.result());
  }
}
