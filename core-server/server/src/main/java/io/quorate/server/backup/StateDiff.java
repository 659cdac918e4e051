package io.quorate.server.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.Zxid;
import io.quorate.server.session.SessionImage;
import io.quorate.server.session.SessionInfo;
import io.quorate.server.statemachine.StateMachine;
import io.quorate.server.statemachine.StateView;
import io.quorate.server.tree.FoundZnode;
import io.quorate.server.tree.ZnodeCursor;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists the differences between two states. It never shows data or the hashes of passwords. */
public final class StateDiff {
  /** The order of a {@link ZnodeCursor}: children before the next sibling, names by their bytes. */
  private static final Comparator<String> PATH_ORDER =
      Comparator.comparing(
          path -> path.replace('/', '\0').getBytes(UTF_8), Arrays::compareUnsigned);

  private StateDiff() {}

  /**
   * Reports a line for each znode that differs, in the order of the tree, and then for each
   * session. It begins with {@code -} if only A has it, with {@code +} if only B has it, and with
   * {@code ~} otherwise. There is no line if the digests are equal.
   */
  public static void report(StateMachine a, StateMachine b, Consumer<String> lines) {
    try (StateView viewA = a.view();
        StateView viewB = b.view()) {
      compareZnodes(viewA.tree().cursor(), viewB.tree().cursor(), lines);
      if (viewA.history().digest() != viewB.history().digest()) {
        lines.accept("~ history of releases");
      }
      TreeSet<Long> ids = new TreeSet<>();
      Stream.concat(a.sessions().all().stream(), b.sessions().all().stream())
          .forEach(each -> ids.add(each.id()));
      for (long id : ids) {
        compareSession(id, image(viewA, id), image(viewB, id), lines);
      }
    }
    if (a.version() != b.version()) {
      lines.accept("~ version of the state machine " + a.version() + " -> " + b.version());
    }
  }

  private static void compareZnodes(ZnodeCursor a, ZnodeCursor b, Consumer<String> lines) {
    boolean inA = a.next();
    boolean inB = b.next();
    while (inA || inB) {
      int order = inA && inB ? PATH_ORDER.compare(a.path(), b.path()) : inA ? -1 : 1;
      if (order < 0) {
        lines.accept("- " + a.path());
      } else if (order > 0) {
        lines.accept("+ " + b.path());
      } else if (a.digestPart() != b.digestPart()) {
        lines.accept("~ " + a.path() + ": " + changes(a.znode(), b.znode()));
      }
      inA = order <= 0 ? a.next() : inA;
      inB = order >= 0 ? b.next() : inB;
    }
  }

  private static String changes(FoundZnode a, FoundZnode b) {
    List<String> changes = new ArrayList<>();
    if (!Arrays.equals(a.data().data(), b.data().data())) {
      changes.add("data");
    }
    if (!a.acl().equals(b.acl())) {
      changes.add("acl");
    }
    Map<String, Object> fieldsOfB = fields(b);
    fields(a)
        .forEach(
            (name, value) -> {
              if (!value.equals(fieldsOfB.get(name))) {
                changes.add(name + " " + value + " -> " + fieldsOfB.get(name));
              }
            });
    return String.join(", ", changes);
  }

  private static Map<String, Object> fields(FoundZnode znode) {
    ZnodeStat stat = znode.stat();
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("version", stat.version());
    fields.put("cversion", stat.cversion());
    fields.put("aversion", stat.aversion());
    fields.put("czxid", Zxid.format(stat.czxid()));
    fields.put("mzxid", Zxid.format(stat.mzxid()));
    fields.put("pzxid", Zxid.format(stat.pzxid()));
    fields.put("ctime", Instant.ofEpochMilli(stat.ctimeMillis()));
    fields.put("mtime", Instant.ofEpochMilli(stat.mtimeMillis()));
    fields.put("ephemeralOwner", Zxid.format(stat.ephemeralOwner()));
    fields.put("nextSequence", znode.creations());
    fields.put("container", znode.isContainer());
    fields.put("ttlMillis", znode.terms().ttlMillis());
    long expiry = znode.terms().expiresAtMillis();
    fields.put("expiresAt", expiry == 0 ? "never" : Instant.ofEpochMilli(expiry));
    return fields;
  }

  private static @Nullable SessionImage image(StateView view, long id) {
    SessionImage image = view.sessions().imageAfter(id - 1);
    return image != null && image.info().id() == id ? image : null;
  }

  private static void compareSession(
      long id, @Nullable SessionImage a, @Nullable SessionImage b, Consumer<String> lines) {
    if (a == null || b == null || !Arrays.deepEquals(fields(a), fields(b))) {
      lines.accept((a == null ? "+" : b == null ? "-" : "~") + " session " + Zxid.format(id));
    }
  }

  private static Object[] fields(SessionImage session) {
    SessionInfo info = session.info();
    return new Object[] {
      info.timeoutMillis(),
      info.secretHash(),
      info.clientName(),
      info.attachZxid(),
      info.lastNumber(),
      info.confirmedUpTo(),
      session.answers().toArray()
    };
  }
}
