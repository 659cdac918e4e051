package io.quorate.server.zookeeper;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.data.Acl;
import io.quorate.data.Identity;
import io.quorate.server.zookeeper.protocol.OpCode;
import io.quorate.server.zookeeper.protocol.ZooKeeperRequest;
import java.util.ArrayList;
import java.util.List;

/**
 * Sends every operation to znodes in every situation, alone and in a multi. Random requests reach
 * these cases too rarely.
 */
final class EveryAnswer {
  private static final String ROOT = "/every";
  private static final String LIMITS = "/zookeeper/quota" + ROOT + "/limited";
  private static final byte[] TOO_MUCH = new byte[20];
  private static final int WRONG_VERSION = 7;

  private static final List<String> PATHS =
      List.of(
          ROOT + "/none/x",
          ROOT + "/full",
          ROOT + "/shut/x",
          ROOT + "/shut",
          ROOT + "/ephemeral/x",
          ROOT + "/limited",
          ROOT + "/limited/x",
          ROOT + "//x",
          ROOT + "\0",
          ROOT + "/fresh");

  private EveryAnswer() {}

  private static ZooKeeperRequest create(String path, List<Acl> acl, int flags, byte[] data) {
    return new ZooKeeperRequest.Create(OpCode.CREATE, path, data, acl, flags, 0);
  }

  /** Returns the requests that one session must send in this order. */
  static List<ZooKeeperRequest> requests() {
    List<ZooKeeperRequest> requests = new ArrayList<>(situations());
    for (String path : PATHS) {
      requests.addAll(reads(path));
      for (ZooKeeperRequest write : writes(path)) {
        if (write.code() != OpCode.CHECK) {
          requests.add(write);
        }
        if (write.code() != OpCode.SET_ACL) {
          requests.add(new ZooKeeperRequest.Multi(List.of(write)));
          requests.add(
              new ZooKeeperRequest.Multi(
                  List.of(new ZooKeeperRequest.Delete("/nothing", -1), write)));
        }
      }
    }
    requests.addAll(modes());
    requests.addAll(watches());
    requests.addAll(accessLists());
    requests.addAll(credentials());
    return requests;
  }

  private static List<ZooKeeperRequest> situations() {
    List<Acl> othersOnly = List.of(new Acl(Acl.ALL, Identity.digest("somebody", "else")));
    byte[] limits = "count=-1,bytes=-1=;byteHardLimit=9;countHardLimit=2".getBytes(UTF_8);
    return List.of(
        create(ROOT, Acl.OPEN, 0, null),
        create(ROOT + "/full", Acl.OPEN, 0, null),
        create(ROOT + "/full/child", Acl.OPEN, 0, null),
        create(ROOT + "/shut", othersOnly, 0, null),
        create(ROOT + "/ephemeral", Acl.OPEN, 1, null),
        create(ROOT + "/limited", Acl.OPEN, 0, null),
        create(ROOT + "/limited/child", Acl.OPEN, 0, null),
        create("/zookeeper/quota" + ROOT, Acl.OPEN, 0, null),
        create(LIMITS, Acl.OPEN, 0, null),
        create(LIMITS + "/zookeeper_limits", Acl.OPEN, 0, limits),
        create(LIMITS + "/zookeeper_stats", Acl.OPEN, 0, "count=0,bytes=0".getBytes(UTF_8)));
  }

  private static List<ZooKeeperRequest> creates(String path, List<Acl> acl) {
    List<ZooKeeperRequest> creates = new ArrayList<>();
    for (int flags = 0; flags <= 4; flags++) {
      creates.add(new ZooKeeperRequest.Create(OpCode.CREATE, path, null, acl, flags, 0));
      creates.add(new ZooKeeperRequest.Create(OpCode.CREATE2, path, null, acl, flags, 0));
    }
    creates.add(new ZooKeeperRequest.Create(OpCode.CREATE_CONTAINER, path, null, acl, 4, 0));
    for (int flags = 5; flags <= 6; flags++) {
      creates.add(
          new ZooKeeperRequest.Create(OpCode.CREATE_TTL, path, null, acl, flags, 9_999_999));
    }
    return creates;
  }

  /** Creates a znode in each mode, and tries a mode that a multi does not allow. */
  private static List<ZooKeeperRequest> modes() {
    List<ZooKeeperRequest> requests = new ArrayList<>();
    for (int i = 0; i < creates("", Acl.OPEN).size(); i++) {
      requests.add(creates(ROOT + "/full/alone" + i, Acl.OPEN).get(i));
      requests.add(
          new ZooKeeperRequest.Multi(List.of(creates(ROOT + "/full/multi" + i, Acl.OPEN).get(i))));
    }
    requests.add(
        new ZooKeeperRequest.Multi(List.of(create(ROOT + "/full/ttl", Acl.OPEN, 5, null))));
    return requests;
  }

  private static List<ZooKeeperRequest> writes(String path) {
    List<ZooKeeperRequest> writes = new ArrayList<>(creates(path, List.of()));
    writes.addAll(creates(path, Acl.OPEN));
    for (int version : new int[] {WRONG_VERSION, -1}) {
      writes.add(new ZooKeeperRequest.Check(path, version));
      writes.add(new ZooKeeperRequest.SetData(path, TOO_MUCH, version));
      writes.add(new ZooKeeperRequest.SetData(path, null, version));
      writes.add(new ZooKeeperRequest.SetAcl(path, List.of(), version));
      writes.add(new ZooKeeperRequest.SetAcl(path, Acl.OPEN, version));
      writes.add(new ZooKeeperRequest.Delete(path, version));
    }
    return writes;
  }

  private static List<ZooKeeperRequest> reads(String path) {
    ZooKeeperRequest data = new ZooKeeperRequest.Read(OpCode.GET_DATA, path, false);
    ZooKeeperRequest children = new ZooKeeperRequest.Read(OpCode.GET_CHILDREN, path, false);
    return List.of(
        new ZooKeeperRequest.Read(OpCode.EXISTS, path, false),
        data,
        children,
        new ZooKeeperRequest.Read(OpCode.GET_CHILDREN2, path, false),
        new ZooKeeperRequest.Read(OpCode.GET_ACL, path, false),
        new ZooKeeperRequest.Read(OpCode.GET_ALL_CHILDREN_NUMBER, path, false),
        new ZooKeeperRequest.MultiRead(List.of(data, children)));
  }

  /** Sets watches in every way, and checks and removes them with every type. */
  private static List<ZooKeeperRequest> watches() {
    String path = ROOT + "/full";
    List<ZooKeeperRequest> requests = new ArrayList<>();
    for (String mistake : List.of("", "a", "/a//b", "/a/")) {
      requests.add(new ZooKeeperRequest.AddWatch(mistake, 0));
      requests.add(new ZooKeeperRequest.AddWatch(mistake, 1));
      requests.add(new ZooKeeperRequest.Read(OpCode.GET_CHILDREN, mistake, true));
      requests.add(new ZooKeeperRequest.Read(OpCode.GET_ALL_CHILDREN_NUMBER, mistake, false));
    }
    requests.add(create("/first", Acl.OPEN, 0, null));
    for (int type = 0; type <= 6; type++) {
      requests.add(new ZooKeeperRequest.Read(OpCode.GET_DATA, path, true));
      requests.add(new ZooKeeperRequest.Read(OpCode.GET_CHILDREN, path, true));
      for (int mode = -1; mode <= 2; mode++) {
        requests.add(new ZooKeeperRequest.AddWatch(path, mode));
      }
      requests.add(new ZooKeeperRequest.Watches(path, type, false));
      requests.add(new ZooKeeperRequest.Watches(path, type, true));
      requests.add(new ZooKeeperRequest.Watches(path, type, false));
      requests.add(new ZooKeeperRequest.SetData(path, null, -1));
    }
    return requests;
  }

  /** Requests with unusual access control lists, both valid and invalid. */
  private static List<ZooKeeperRequest> accessLists() {
    List<List<Acl>> lists = new ArrayList<>();
    for (int permissions : new int[] {0, 32, -1, Integer.MIN_VALUE}) {
      lists.add(List.of(new Acl(permissions, Identity.ANYONE)));
      lists.add(List.of(new Acl(permissions, Identity.digest("somebody", "else"))));
    }
    for (String id : List.of("a", "a:", ":a", "a:b", "a:b:", "a:b:c", "::a", "", ":", "ä:ö")) {
      lists.add(List.of(new Acl(Acl.ALL, new Identity(Identity.DIGEST, id))));
    }
    for (String id : List.of("10.0.0.07", "10.0.0.0/08", "10.0.0.0/33", "10.0.0", "10.0.0.256")) {
      lists.add(List.of(new Acl(Acl.ALL, new Identity(Identity.IP, id))));
    }
    List<Acl> many = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      many.add(new Acl(Acl.READ, Identity.digest("user" + i, "password")));
    }
    lists.add(many);
    List<ZooKeeperRequest> requests = new ArrayList<>();
    for (List<Acl> list : lists) {
      String path = ROOT + "/full/list" + requests.size();
      requests.add(create(path, list, 0, null));
      requests.add(new ZooKeeperRequest.Read(OpCode.GET_ACL, path, false));
      requests.add(new ZooKeeperRequest.SetData(path, null, -1));
    }
    return requests;
  }

  /** Requests with unusual credentials, and with very many of them. */
  private static List<ZooKeeperRequest> credentials() {
    List<byte[]> credentials = new ArrayList<>();
    for (String text : List.of("carol", "", ":", ":secret", "dave:a:b", "dave:", "dave:ä")) {
      credentials.add(text.getBytes(UTF_8));
    }
    credentials.add("dave:ä".getBytes(ISO_8859_1));
    credentials.add(("dave:" + "x".repeat(10_000)).getBytes(UTF_8));
    for (int i = 0; i < 30; i++) {
      credentials.add(("user" + i + ":password").getBytes(UTF_8));
    }
    List<ZooKeeperRequest> requests = new ArrayList<>();
    for (byte[] credential : credentials) {
      requests.add(new ZooKeeperRequest.Auth("digest", credential));
    }
    requests.add(new ZooKeeperRequest.Plain(OpCode.WHO_AM_I));
    requests.add(create(ROOT + "/full/mine", Acl.CREATOR_ALL, 0, null));
    requests.add(new ZooKeeperRequest.Read(OpCode.GET_ACL, ROOT + "/full/mine", false));
    return requests;
  }
}
