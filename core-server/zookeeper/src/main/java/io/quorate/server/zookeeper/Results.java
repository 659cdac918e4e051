package io.quorate.server.zookeeper;

import io.quorate.data.Identity;
import io.quorate.data.ZnodeStat;
import io.quorate.data.internal.ErrorCode;
import io.quorate.data.internal.OpResult;
import io.quorate.data.internal.ZnodePath;
import io.quorate.server.request.ClientConnection;
import io.quorate.server.zookeeper.protocol.OpCode;
import io.quorate.server.zookeeper.protocol.ZooKeeperReply;
import io.quorate.server.zookeeper.protocol.ZooKeeperRequest;
import java.util.ArrayList;
import java.util.List;

/** Translates the results of the node into ZooKeeper's replies. */
final class Results {
  private static final int SYSTEM_ERROR = -1;

  private static final int OTHER_FAILED = ErrorCode.MULTI_ABORTED.wireNumber();

  private Results() {}

  /**
   * Returns the error number of a result; 0 if it is no error. Clients fail if they do not know a
   * number, so our own errors become ZooKeeper's system error. kazoo and the C client do not know
   * the numbers that ZooKeeper has added since 3.6.
   */
  static int error(OpResult result) {
    if (result instanceof OpResult.Failure failure) {
      return error(failure.code());
    }
    boolean missing = result instanceof OpResult.Existence existence && existence.stat() == null;
    return missing ? ErrorCode.NO_NODE.wireNumber() : 0;
  }

  private static int error(ErrorCode code) {
    if (code == ErrorCode.PROTECTED) {
      return ErrorCode.NO_AUTH.wireNumber();
    }
    return code.wireNumber() > -1_000 ? code.wireNumber() : SYSTEM_ERROR;
  }

  /** Returns the body of the answer to a request that has succeeded. */
  static ZooKeeperReply body(ZooKeeperRequest request, OpResult result) {
    if (result instanceof OpResult.Created created) {
      return request.code() == OpCode.CREATE
          ? new ZooKeeperReply.PathOnly(created.path())
          : new ZooKeeperReply.Created(created.path(), created.stat());
    }
    if (result instanceof OpResult.Changed set) {
      return new ZooKeeperReply.StatOnly(stat(request.path(), set.stat()));
    }
    if (result instanceof OpResult.Existence existence && existence.stat() != null) {
      return new ZooKeeperReply.StatOnly(stat(request.path(), existence.stat()));
    }
    if (result instanceof OpResult.Data data) {
      return new ZooKeeperReply.Data(data.data(), stat(request.path(), data.stat()));
    }
    if (result instanceof OpResult.AclRead read) {
      return new ZooKeeperReply.AclAndStat(read.acl(), stat(request.path(), read.stat()));
    }
    if (result instanceof OpResult.ChildNames names) {
      List<String> shown =
          names.names().stream().filter(name -> !ZnodePath.isHidden(name)).toList();
      return request.code() == OpCode.GET_CHILDREN2
          ? new ZooKeeperReply.NamesAndStat(shown, stat(request.path(), names.stat()))
          : new ZooKeeperReply.Names(shown);
    }
    if (result instanceof OpResult.Paths paths) {
      return new ZooKeeperReply.Names(paths.paths());
    }
    if (result instanceof OpResult.Count count) {
      int root = request.path().isEmpty() ? 1 : 0; // ZooKeeper counts the root for an empty path
      return new ZooKeeperReply.Count((int) Math.min(Integer.MAX_VALUE, count.count() + root));
    }
    if (result instanceof OpResult.Identities identities) {
      return new ZooKeeperReply.Users(
          identities.identities().stream()
              .filter(one -> !one.equals(ClientConnection.SKIP_ACL))
              .map(Results::userOnly)
              .toList());
    }
    if (request.code() == OpCode.SYNC) {
      return new ZooKeeperReply.PathOnly(request.path());
    }
    return request instanceof ZooKeeperRequest.AddWatch
        ? new ZooKeeperReply.Count(0)
        : ZooKeeperReply.EMPTY;
  }

  /**
   * Returns the stat with ZooKeeper's cversion. ZooKeeper does not count the creation of built-in
   * znodes, but subtracts them nevertheless.
   */
  private static ZnodeStat stat(String path, ZnodeStat stat) {
    int builtIn = path.equals("/") || path.isEmpty() ? 1 : path.equals("/zookeeper") ? 2 : 0;
    return builtIn == 0
        ? stat
        : new ZnodeStat(
            stat.czxid(),
            stat.mzxid(),
            stat.pzxid(),
            stat.ctimeMillis(),
            stat.mtimeMillis(),
            stat.version(),
            stat.cversion() - builtIn,
            stat.aversion(),
            stat.ephemeralOwner(),
            stat.dataLength(),
            stat.numChildren(),
            0);
  }

  /** Returns the identity without the hash of the password. */
  private static Identity userOnly(Identity identity) {
    int colon = identity.scheme().equals(Identity.DIGEST) ? identity.id().indexOf(':') : -1;
    return colon < 0
        ? identity
        : new Identity(identity.scheme(), identity.id().substring(0, colon));
  }

  /**
   * Returns one result for each operation of a multi. If one has failed, those before it have no
   * error, and those after it the error that another operation failed.
   */
  static ZooKeeperReply.Results ofMulti(ZooKeeperRequest.Multi multi, OpResult result) {
    List<ZooKeeperReply.Result> results = new ArrayList<>();
    for (int i = 0; i < multi.ops().size(); i++) {
      if (result instanceof OpResult.Failure failure) {
        int error =
            i < failure.opIndex() ? 0 : i == failure.opIndex() ? error(failure) : OTHER_FAILED;
        results.add(ZooKeeperReply.Result.ofError(error));
      } else {
        results.add(
            ofOperation(multi.ops().get(i), ((OpResult.MultiDone) result).results().get(i)));
      }
    }
    return new ZooKeeperReply.Results(results);
  }

  /** Returns the result of one operation of a multi. */
  static ZooKeeperReply.Result ofOperation(ZooKeeperRequest operation, OpResult result) {
    int error = error(result);
    return error == 0
        ? new ZooKeeperReply.Result(operation.code(), 0, body(operation, result))
        : ZooKeeperReply.Result.ofError(error);
  }
}
