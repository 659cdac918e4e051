package io.quorate.server.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.ErrorCode;
import io.quorate.data.OpResult;
import io.quorate.data.ReadOp;
import io.quorate.data.WriteOp;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.config.ServerLine;
import io.quorate.server.config.ServerList;
import io.quorate.server.zookeeper.protocol.ZooKeeperRequest;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Translates {@code reconfig} into a read of {@code /zookeeper/config} and a write of the changed
 * list. The checks have the same order as in ZooKeeper, except that the permission comes before the
 * quorum.
 */
final class ReconfigRequests {
  private static final int IN_PROGRESS = -14;
  private static final int DISABLED = -123;
  private static final long ANY_VERSION = -1;

  private final ZooKeeperSession session;
  private final boolean enabled;

  ReconfigRequests(ZooKeeperSession session, boolean enabled) {
    this.session = session;
    this.enabled = enabled;
  }

  void begin(ZooKeeperSession.Request request, ZooKeeperRequest.Reconfig reconfig) {
    if (enabled) {
      session.setBusy(true);
      read(request, response -> change(request, reconfig, response.result()));
    } else {
      refuse(request, DISABLED);
    }
  }

  private void read(ZooKeeperSession.Request request, Consumer<ServerMessage.Response> answered) {
    ReadOp get = new ReadOp.Get(ServerList.PATH);
    session.ask(
        request,
        new ClientMessage.Read(
            session.nextXid(), get, ZooKeeperSession.NO_WATCH, !session.isReadOnly()),
        answered);
  }

  private void change(
      ZooKeeperSession.Request request, ZooKeeperRequest.Reconfig reconfig, OpResult found) {
    if (!(found instanceof OpResult.Data znode)) {
      refuse(request, Results.error(found));
      return;
    }
    byte[] data = znode.data();
    if (data == null || data.length == 0) { // a standalone server
      refuse(request, ErrorCode.UNIMPLEMENTED.wireNumber());
      return;
    }
    boolean conditional = reconfig.configVersion() != ANY_VERSION;
    ServerList wanted;
    try {
      ServerList current = ServerList.parse(new String(data, UTF_8));
      if (conditional && reconfig.configVersion() != current.version()) {
        refuse(request, ErrorCode.BAD_VERSION.wireNumber());
        return;
      }
      wanted = changed(current, reconfig).requireValid();
    } catch (IllegalArgumentException e) {
      refuse(request, ErrorCode.BAD_ARGUMENTS.wireNumber());
      return;
    }
    session.write(
        request,
        new WriteOp.SetData(ServerList.PATH, wanted.toBytes(), WriteOp.ANY_VERSION),
        response -> written(request, conditional, response));
  }

  private static ServerList changed(ServerList current, ZooKeeperRequest.Reconfig reconfig) {
    List<ServerLine> members = items(reconfig.members()).map(ServerList::parseLine).toList();
    if (!members.isEmpty()) {
      return new ServerList(members, current.version());
    }
    if (reconfig.joining().isBlank() && reconfig.leaving().isBlank()) {
      throw new IllegalArgumentException("expected a server that joins or leaves");
    }
    ServerList list = current;
    for (String id : items(reconfig.leaving()).toList()) {
      list = list.without(Integer.parseInt(id));
    }
    for (String line : items(reconfig.joining()).toList()) {
      list = list.with(ServerList.parseLine(line));
    }
    return list;
  }

  private static Stream<String> items(String text) {
    return Stream.of(text.split(",", -1)).map(String::strip).filter(item -> !item.isEmpty());
  }

  private void written(
      ZooKeeperSession.Request request, boolean conditional, ServerMessage.Response response) {
    int error = Results.error(response.result());
    if (error == 0) {
      read(
          request,
          list -> {
            session.setBusy(false);
            session.answer(request, list.zxid(), list.result());
          });
    } else {
      boolean overtaken = !conditional && error == ErrorCode.BAD_VERSION.wireNumber();
      session.setBusy(false);
      session.reply(request.xid(), response.zxid(), overtaken ? IN_PROGRESS : error);
    }
  }

  /** Answers with an error. ZooKeeper writes a refused reconfig to the log, too. */
  private void refuse(ZooKeeperSession.Request request, int error) {
    session.write(
        request,
        Writes.ALWAYS_REFUSED,
        response -> session.reply(request.xid(), response.zxid(), error));
    session.setBusy(false);
  }
}
