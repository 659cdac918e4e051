package io.quorate.server.zookeeper;

import io.quorate.data.ZnodeStat;
import io.quorate.server.zookeeper.protocol.ZooKeeperReply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;

/**
 * Describes how two answers to the same request differ. It compares zxids and session ids by
 * meaning, not by value.
 */
final class Comparison {
  private final ZxidOrder zxids = new ZxidOrder();

  /** Null if they are equal. */
  String difference(WireClient.Answer expected, WireClient.Answer found) {
    if (expected.header().error() != found.header().error()) {
      return "error " + expected.header().error() + " expected, found " + found.header().error();
    }
    if (!zxids.reached(expected.header().zxid(), found.header().zxid())) {
      return "zxid of the header: 0x%x expected, found 0x%x"
          .formatted(expected.header().zxid(), found.header().zxid());
    }
    return difference(expected.body(), found.body());
  }

  private String difference(ZooKeeperReply expected, ZooKeeperReply found) {
    boolean same;
    if (expected instanceof ZooKeeperReply.Created a && found instanceof ZooKeeperReply.Created b) {
      same = a.path().equals(b.path()) && same(a.stat(), b.stat());
    } else if (expected instanceof ZooKeeperReply.StatOnly a
        && found instanceof ZooKeeperReply.StatOnly b) {
      same = same(a.stat(), b.stat());
    } else if (expected instanceof ZooKeeperReply.Data a
        && found instanceof ZooKeeperReply.Data b) {
      same = Arrays.equals(a.data(), b.data()) && same(a.stat(), b.stat());
    } else if (expected instanceof ZooKeeperReply.AclAndStat a
        && found instanceof ZooKeeperReply.AclAndStat b) {
      same = new HashSet<>(a.acl()).equals(new HashSet<>(b.acl())) && same(a.stat(), b.stat());
    } else if (expected instanceof ZooKeeperReply.Names a
        && found instanceof ZooKeeperReply.Names b) {
      same = new TreeSet<>(a.names()).equals(new TreeSet<>(b.names()));
    } else if (expected instanceof ZooKeeperReply.NamesAndStat a
        && found instanceof ZooKeeperReply.NamesAndStat b) {
      same = new TreeSet<>(a.names()).equals(new TreeSet<>(b.names())) && same(a.stat(), b.stat());
    } else if (expected instanceof ZooKeeperReply.Users a
        && found instanceof ZooKeeperReply.Users b) {
      same = new HashSet<>(a.users()).equals(new HashSet<>(b.users()));
    } else if (expected instanceof ZooKeeperReply.Results a
        && found instanceof ZooKeeperReply.Results b) {
      return difference(a.results(), b.results());
    } else {
      same = Objects.equals(expected, found);
    }
    return same ? null : expected + " expected, found " + found;
  }

  private String difference(
      List<ZooKeeperReply.Result> expected, List<ZooKeeperReply.Result> found) {
    if (expected.size() != found.size()) {
      return expected + " expected, found " + found;
    }
    for (int i = 0; i < expected.size(); i++) {
      ZooKeeperReply.Result a = expected.get(i);
      ZooKeeperReply.Result b = found.get(i);
      String inside = difference(a.body(), b.body());
      if (a.code() != b.code() || a.error() != b.error() || inside != null) {
        return "operation %d: %s expected, found %s".formatted(i, a, b);
      }
    }
    return null;
  }

  private boolean same(ZnodeStat a, ZnodeStat b) {
    return zxids.same(a.czxid(), b.czxid())
        && zxids.same(a.mzxid(), b.mzxid())
        && zxids.same(a.pzxid(), b.pzxid())
        && a.version() == b.version()
        && a.cversion() == b.cversion()
        && a.aversion() == b.aversion()
        && (a.ephemeralOwner() == 0) == (b.ephemeralOwner() == 0)
        && a.dataLength() == b.dataLength()
        && a.numChildren() == b.numChildren()
        && (a.ctimeMillis() == 0) == (b.ctimeMillis() == 0)
        && (a.mtimeMillis() == 0) == (b.mtimeMillis() == 0);
  }

  /** Null if they are equal. */
  String differenceOfEvents(
      List<WireClient.Event> expected, List<WireClient.Event> found, boolean ordered) {
    List<WireClient.Event> theirs = new ArrayList<>(expected);
    List<WireClient.Event> ours = new ArrayList<>(found);
    if (!ordered) {
      Comparator<WireClient.Event> order =
          Comparator.comparing(WireClient.Event::path).thenComparing(WireClient.Event::type);
      theirs.sort(order);
      ours.sort(order);
    }
    boolean same = theirs.size() == ours.size();
    for (int i = 0; same && i < theirs.size(); i++) {
      same =
          theirs.get(i).type() == ours.get(i).type()
              && theirs.get(i).path().equals(ours.get(i).path())
              && zxids.same(theirs.get(i).zxid(), ours.get(i).zxid());
    }
    return same ? null : "events " + expected + " expected, found " + found;
  }
}
