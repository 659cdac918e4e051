package io.quorate.server.cli.backup;

import io.quorate.data.Acl;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.HistoryEntry;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ReadOp;
import io.quorate.server.codec.CommandCodec;
import io.quorate.server.replication.EntryKind;
import io.quorate.server.replication.EpochBoundary;
import io.quorate.server.replication.LogEntry;
import io.quorate.server.session.SessionInfo;
import io.quorate.server.statemachine.Command;
import io.quorate.server.statemachine.StateMachine;
import io.quorate.server.statemachine.StateView;
import io.quorate.server.storage.file.HistoryReader;
import io.quorate.server.tree.FoundZnode;
import io.quorate.server.tree.ZnodeCursor;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Describes stored data in lines of text, which the files of each format contain as expected. */
final class StateListing {
  private StateListing() {}

  /** Lists all znodes with their histories, and all sessions. */
  static List<String> of(StateMachine state) {
    List<String> lines = new ArrayList<>();
    lines.add(
        "zxid %x, time %d, version %d, digest %016x"
            .formatted(
                state.appliedZxid(), state.logTimeMillis(), state.version(), state.digest()));
    List<String> tops = new ArrayList<>();
    try (StateView view = state.view()) {
      for (ZnodeCursor cursor = view.tree().cursor(); cursor.next(); ) {
        lines.add(lineOf(cursor.path(), cursor.znode(), state.keepsHistoryOf(cursor.path())));
        if (cursor.depth() == 1 && StateView.canHaveHistory(cursor.path())) {
          tops.add(cursor.path());
        }
      }
    }
    tops.forEach(top -> addHistory(state, top, lines));
    for (SessionInfo it : state.sessions().all()) {
      lines.add(
          "session %x '%s', timeout %d, attached %x, last write %d, confirmed %d"
              .formatted(
                  it.id(),
                  it.clientName(),
                  it.timeoutMillis(),
                  it.attachZxid(),
                  it.lastNumber(),
                  it.confirmedUpTo()));
    }
    return lines;
  }

  private static String lineOf(String path, FoundZnode znode, boolean isRecorded) {
    ZnodeStat stat = znode.stat();
    return "%s = %s; zxids %x %x %x; times %d %d %d; versions %d %d %d; owner %x; ttl %d; acl %s%s%s"
        .formatted(
            path,
            text(znode.data().data()),
            stat.czxid(),
            stat.mzxid(),
            stat.pzxid(),
            stat.ctimeMillis(),
            stat.mtimeMillis(),
            stat.expiresAtMillis(),
            stat.version(),
            stat.cversion(),
            stat.aversion(),
            stat.ephemeralOwner(),
            znode.terms().ttlMillis(),
            znode.acl().stream().map(StateListing::text).collect(Collectors.joining(",")),
            znode.isContainer() ? "; container" : "",
            isRecorded ? "; recorded" : "");
  }

  private static void addHistory(StateMachine state, String top, List<String> lines) {
    OpResult.HistoryPage page = (OpResult.HistoryPage) state.read(new ReadOp.History(top, "", 100));
    for (HistoryEntry it : page.entries()) {
      String path = top + "/" + it.key();
      OpResult before = state.read(new ReadOp.ValueAt(path, it.number() - 1));
      lines.add(
          "change %d of %s at %x, %d; by '%s'; label '%s' '%s'; values %d; purged by '%s'; before %s"
              .formatted(
                  it.number(),
                  path,
                  it.zxid(),
                  it.timeMillis(),
                  it.author(),
                  it.kind(),
                  it.text().replace("\n", "%0a"),
                  it.values(),
                  it.purgedBy(),
                  before instanceof OpResult.Data old ? text(old.data()) : "unknown"));
    }
  }

  /** Applies a log from its beginning, and lists each command with its outcome and the digest. */
  static List<String> ofLog(Path dataDirectory, StateMachine state) throws IOException {
    List<String> lines = new ArrayList<>();
    for (LogEntry entry : entriesIn(dataDirectory)) {
      if (entry.kind() != EntryKind.COMMANDS) {
        state.advance(entry.zxid(), entry.timeMillis());
        continue;
      }
      List<Command> commands = CommandCodec.decode(entry.payload());
      long zxid = entry.zxid() - commands.size();
      for (Command command : commands) {
        OpResult result = state.apply(++zxid, entry.timeMillis(), command).answer();
        int code = result instanceof OpResult.Failure failure ? failure.code().wireNumber() : 0;
        lines.add(
            "%x command %d%s: code %d, digest %016x"
                .formatted(
                    zxid,
                    command.kind().wireNumber(),
                    command instanceof Command.Write write
                        ? ", operation " + write.op().kind().wireNumber() + " " + write.op().path()
                        : "",
                    code,
                    state.digest()));
      }
    }
    return lines;
  }

  static List<LogEntry> entriesIn(Path dataDirectory) throws IOException {
    HistoryReader log = HistoryReader.of(dataDirectory, 1);
    List<LogEntry> entries = new ArrayList<>();
    for (List<LogEntry> next = log.after(new EpochBoundary(0, 0)); !next.isEmpty(); ) {
      entries.addAll(next);
      LogEntry last = next.get(next.size() - 1);
      next = log.after(new EpochBoundary(last.zxid(), last.chainHash()));
    }
    return entries;
  }

  private static String text(Acl entry) {
    return entry.identity().text() + ":" + entry.permissions();
  }

  private static String text(byte[] data) {
    if (data == null) {
      return "null";
    }
    StringBuilder text = new StringBuilder("'");
    for (byte b : data) {
      text.append(b < ' ' || b == '%' || b == 127 ? "%%%02x".formatted(b) : (char) b);
    }
    return text + "'";
  }
}
