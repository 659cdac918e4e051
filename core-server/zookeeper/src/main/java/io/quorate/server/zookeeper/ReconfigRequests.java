package io.quorate.server.zookeeper;

import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.data.internal.WriteOp;
import io.quorate.protocol.message.ClientMessage;
import io.quorate.protocol.message.ServerMessage;
import io.quorate.server.config.PeerAddress;
import io.quorate.server.config.ServerList;
import io.quorate.server.members.MemberChanges;
import io.quorate.server.members.MembersZnode;
import io.quorate.server.request.ServerView;
import io.quorate.server.zookeeper.protocol.ZooKeeperRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Handles the requests that write {@code /zookeeper/config}: {@code reconfig}, which changes the
 * members, and {@code setData}, which does not.
 *
 * <p>The checks of {@code reconfig} have the same order as in ZooKeeper, except that the permission
 * comes before the quorum. Clients rely on that order, so the text of a client without permission
 * is parsed too. {@link ServerList} therefore limits the number and the length of its lines.
 */
final class ReconfigRequests {
  private static final int OPERATION_TIMEOUT = -7;
  private static final int IN_PROGRESS = -14;
  private static final int DISABLED = -123;
  private static final long ANY_VERSION = -1;

  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  /** Each failed attempt means that another client has written the znode. */
  private static final int ATTEMPTS_MAX = 100;

  private final ZooKeeperSession session;
  private final ZooKeeperSession.Connection connection;
  private final boolean enabled;

  ReconfigRequests(
      ZooKeeperSession session, ZooKeeperSession.Connection connection, boolean enabled) {
    this.session = session;
    this.connection = connection;
    this.enabled = enabled;
  }

  // --- reconfig ----------------------------------------------------------------------------------

  void begin(Request request, ZooKeeperRequest.Reconfig reconfig) {
    if (!enabled) {
      refuse(request, DISABLED);
      return;
    }
    session.setBusy(true);
    // After this read, the server has applied all earlier changes.
    ReadOp exists = new ReadOp.Exists(ServerList.PATH);
    session.ask(
        request,
        new ClientMessage.Read(
            session.nextXid(), exists, ZooKeeperSession.NO_WATCH, !session.isReadOnly()),
        response -> {
          int error = Results.error(response.result());
          if (error != 0) {
            refuse(request, error);
          } else {
            connection.inspect(
                Duration.ZERO, ServerView::members, list -> change(request, reconfig, list));
          }
        });
  }

  private void change(Request request, ZooKeeperRequest.Reconfig reconfig, ServerList current) {
    if (current.peers().get(0).address().port() == 0) { // a standalone server
      refuse(request, ErrorCode.UNIMPLEMENTED.wireNumber());
      return;
    }
    boolean conditional = reconfig.configVersion() != ANY_VERSION;
    if (conditional && reconfig.configVersion() != current.version()) {
      refuse(request, ErrorCode.BAD_VERSION.wireNumber());
      return;
    }
    ServerList wanted;
    try {
      wanted = changed(current, reconfig).requireValid();
    } catch (IllegalArgumentException e) {
      refuse(request, ErrorCode.BAD_ARGUMENTS.wireNumber());
      return;
    }
    session.write(
        request,
        new WriteOp.SetData(ServerList.PATH, wanted.toBytes(), MemberChanges.RECONFIG),
        response -> written(request, conditional, wanted, response));
  }

  private static ServerList changed(ServerList current, ZooKeeperRequest.Reconfig reconfig) {
    List<String> members = ServerList.items(reconfig.members(), ',');
    if (!members.isEmpty()) {
      return new ServerList(
          members.stream().map(ServerList::parseLine).toList(), current.version());
    }
    if (reconfig.joining().isBlank() && reconfig.leaving().isBlank()) {
      throw new IllegalArgumentException("expected a server that joins or leaves");
    }
    ServerList changed = current;
    for (String id : ServerList.items(reconfig.leaving(), ',')) {
      changed = changed.without(PeerAddress.parseId(id));
    }
    for (String line : ServerList.items(reconfig.joining(), ',')) {
      changed = changed.with(ServerList.parseLine(line));
    }
    return changed;
  }

  private void written(
      Request request, boolean conditional, ServerList wanted, ServerMessage.Response response) {
    if (response.result() instanceof OpResult.Changed set) {
      ServerList stored = new ServerList(wanted.servers(), set.stat().mzxid());
      byte[] text = stored.toBytes();
      ZnodeStat stat = MembersZnode.shown(set.stat(), MembersZnode.VERSION_OF_A_LIST, text.length);
      // The client gets no answer to its pings meanwhile, and gives up after two thirds.
      long polls = session.timeoutMillis() / 4 / POLL_INTERVAL.toMillis();
      awaitDepartures(
          stored,
          polls,
          () -> session.finish(request, response.zxid(), new OpResult.Data(text, stat)),
          () -> session.finish(request, response.zxid(), OPERATION_TIMEOUT));
    } else {
      int error = Results.error(response.result());
      boolean overtaken = !conditional && error == ErrorCode.BAD_VERSION.wireNumber();
      session.setBusy(false);
      session.reply(request.xid(), response.zxid(), overtaken ? IN_PROGRESS : error);
    }
  }

  /**
   * Waits until the removed voters no longer count. Scripts stop such a server as soon as they have
   * the answer, which could otherwise cost the quorum.
   *
   * @param timedOut runs if they still count after the last poll. The change continues
   */
  private void awaitDepartures(ServerList stored, long polls, Runnable done, Runnable timedOut) {
    connection.inspect(
        POLL_INTERVAL,
        view -> view.hasOnlyVotersOf(stored),
        departed -> {
          if (departed) {
            done.run();
          } else if (polls > 0) {
            awaitDepartures(stored, polls - 1, done, timedOut);
          } else {
            timedOut.run();
          }
        });
  }

  /** Answers with an error. ZooKeeper writes a refused reconfig to the log, too. */
  private void refuse(Request request, int error) {
    session.write(
        request,
        Writes.ALWAYS_REFUSED,
        response -> session.reply(request.xid(), response.zxid(), error));
    session.setBusy(false);
  }

  // --- setData -----------------------------------------------------------------------------------

  /** Handles a write or a multi that sets the data of the znode. */
  void setData(Request request, WriteOp op) {
    session.setBusy(true);
    setData(request, op, 1);
  }

  /** The node makes the write conditional, so an unconditional one may need several attempts. */
  private void setData(Request request, WriteOp op, int attempt) {
    session.write(
        request,
        op,
        response -> {
          if (attempt < ATTEMPTS_MAX && wasOvertaken(op, response.result())) {
            setData(request, op, attempt + 1);
          } else {
            session.setBusy(false);
            session.answer(request, response.zxid(), shown(op, response.result()));
          }
        });
  }

  private static boolean wasOvertaken(WriteOp op, OpResult result) {
    if (!(result instanceof OpResult.Failure failure) || failure.code() != ErrorCode.BAD_VERSION) {
      return false;
    }
    WriteOp failed = op instanceof WriteOp.Multi multi ? multi.ops().get(failure.opIndex()) : op;
    return failed instanceof WriteOp.SetData set
        && set.path().equals(ServerList.PATH)
        && set.expectedVersion() == WriteOp.ANY_VERSION;
  }

  /** Returns the result with the length of the client's data. The znode stores more than that. */
  private static OpResult shown(WriteOp op, OpResult result) {
    if (op instanceof WriteOp.Multi multi && result instanceof OpResult.MultiDone done) {
      List<OpResult> results = new ArrayList<>();
      for (int i = 0; i < multi.ops().size(); i++) {
        results.add(shown(multi.ops().get(i), done.results().get(i)));
      }
      return new OpResult.MultiDone(results);
    }
    if (op instanceof WriteOp.SetData
        && result instanceof OpResult.Changed set
        && op.path().equals(ServerList.PATH)) {
      byte[] data = op.data();
      int length = data == null ? 0 : data.length;
      return new OpResult.Changed(MembersZnode.shown(set.stat(), set.stat().version(), length));
    }
    return result;
  }
}
