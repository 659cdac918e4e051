package io.quorate.server.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.Acl;
import io.quorate.server.zookeeper.protocol.OpCode;
import io.quorate.server.zookeeper.protocol.ZooKeeperRequest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Random;

/**
 * Sets quotas on its own subtree as ZooKeeper's shell does, changes the subtree, and reads the
 * limits and the usage.
 *
 * <p>It avoids the cases in which Quorate differs on purpose. It never sets a byte limit below the
 * current usage, and no multi crosses a limit. It sets limits only on the root of an existing
 * subtree, on which everybody has ADMIN.
 */
final class QuotaUser {
  private final Random random;
  private final String root;
  private final String limited;

  /** Requests that must be sent next, by whichever session. */
  private final Deque<ZooKeeperRequest> planned = new ArrayDeque<>();

  private boolean isLimited;
  private int countHard;

  QuotaUser(Random random, String root) {
    this.random = random;
    this.root = root;
    limited = root + "/q";
  }

  boolean owns(String path) {
    return path.startsWith(limited);
  }

  /** Abandons the plan if the znode does not exist, as the shell does. */
  void heard(ZooKeeperRequest request, WireClient.Answer answer) {
    if (request.code() == OpCode.EXISTS
        && request.path().equals(limited)
        && answer.header().error() != 0) {
      planned.clear();
      isLimited = false;
    }
  }

  boolean isBusy() {
    return !planned.isEmpty();
  }

  ZooKeeperRequest next() {
    if (planned.isEmpty()) {
      plan();
    }
    return planned.remove();
  }

  private void plan() {
    if (!isLimited) {
      setQuota();
      isLimited = true;
      return;
    }
    switch (random.nextInt(12)) {
      case 0 -> {
        deleteQuota();
        isLimited = false;
      }
      case 1 -> {
        countHard++;
        planned.add(new ZooKeeperRequest.SetData(limits(), text(-1, -1, countHard, 100), -1));
      }
      case 2, 3 -> listQuota();
      case 4 -> planned.add(new ZooKeeperRequest.Read(OpCode.EXISTS, figures(), false));
      case 5, 6 -> {
        ZooKeeperRequest set = new ZooKeeperRequest.SetData(path(), data(), -1);
        planned.add(random.nextInt(4) == 0 ? new ZooKeeperRequest.Multi(List.of(set)) : set);
      }
      case 7 -> planned.add(new ZooKeeperRequest.Delete(path(), -1));
      default -> {
        OpCode code = random.nextBoolean() ? OpCode.CREATE : OpCode.CREATE2;
        ZooKeeperRequest create =
            new ZooKeeperRequest.Create(code, path(), data(), Acl.OPEN, random.nextInt(4), 0);
        planned.add(random.nextInt(4) == 0 ? new ZooKeeperRequest.Multi(List.of(create)) : create);
      }
    }
  }

  private String path() {
    return limited + (random.nextBoolean() ? "/x" : "/y");
  }

  private byte[] data() {
    return new byte[random.nextInt(15)];
  }

  private String limits() {
    return "/zookeeper/quota" + limited + "/zookeeper_limits";
  }

  private String figures() {
    return "/zookeeper/quota" + limited + "/zookeeper_stats";
  }

  private static byte[] text(long count, long bytes, long countHard, long bytesHard) {
    return "count=%d,bytes=%d=;byteHardLimit=%d;countHardLimit=%d"
        .formatted(count, bytes, bytesHard, countHard)
        .getBytes(UTF_8);
  }

  private static ZooKeeperRequest create(String path, byte[] data) {
    return new ZooKeeperRequest.Create(OpCode.CREATE, path, data, Acl.OPEN, 0, 0);
  }

  /** {@code setquota}. */
  private void setQuota() {
    planned.add(create(limited, null));
    planned.add(new ZooKeeperRequest.Read(OpCode.EXISTS, limited, false));
    planned.add(create("/zookeeper/quota" + root, null));
    planned.add(create("/zookeeper/quota" + limited, null));
    countHard = 2 + random.nextInt(3);
    byte[] text =
        switch (random.nextInt(4)) {
          case 0 -> text(2, 3, -1, -1);
          case 1 -> text(-1, -1, countHard, -1);
          default -> text(1, -1, -1, 15);
        };
    planned.add(create(limits(), text));
    planned.add(create(figures(), "count=0,bytes=0".getBytes(UTF_8)));
    listQuota();
  }

  private void listQuota() {
    planned.add(new ZooKeeperRequest.Read(OpCode.GET_DATA, limits(), false));
    planned.add(new ZooKeeperRequest.Read(OpCode.GET_DATA, figures(), false));
  }

  /** {@code delquota}; the subtree is emptied, as the next limit may be lower. */
  private void deleteQuota() {
    planned.add(new ZooKeeperRequest.Delete(limits(), -1));
    planned.add(new ZooKeeperRequest.Delete(figures(), -1));
    planned.add(new ZooKeeperRequest.Delete("/zookeeper/quota" + limited, -1));
    planned.add(new ZooKeeperRequest.Delete(limited + "/x", -1));
    planned.add(new ZooKeeperRequest.Delete(limited + "/y", -1));
  }
}
