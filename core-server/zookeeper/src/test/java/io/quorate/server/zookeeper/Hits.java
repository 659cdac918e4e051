package io.quorate.server.zookeeper;

import io.quorate.server.zookeeper.protocol.ZooKeeperReply;
import io.quorate.server.zookeeper.protocol.ZooKeeperRequest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.zookeeper.KeeperException;

/**
 * Counts ZooKeeper's answers by operation, by error, and by whether they were in a multi.
 * Successful answers are also counted by mode or type.
 */
final class Hits {
  private final Map<String, Integer> counts = new TreeMap<>();

  private void count(String what) {
    counts.merge(what, 1, Integer::sum);
  }

  void count(ZooKeeperRequest request, WireClient.Answer answer) {
    count(name(request, answer.header().error()));
    if (answer.body() instanceof ZooKeeperReply.Results results) {
      List<ZooKeeperRequest> ops =
          request instanceof ZooKeeperRequest.Multi multi
              ? multi.ops()
              : ((ZooKeeperRequest.MultiRead) request).ops();
      boolean failed = request instanceof ZooKeeperRequest.Multi && hasError(results);
      for (int i = 0; i < ops.size(); i++) {
        int error = results.results().get(i).error();
        if (error != 0 || !failed) { // operations before the failed one had no effect
          count(name(ops.get(i), error) + " in " + request.code());
        }
      }
    }
  }

  private static boolean hasError(ZooKeeperReply.Results results) {
    return results.results().stream().anyMatch(result -> result.error() != 0);
  }

  void count(WireClient.Event event) {
    count("event " + event.type() + (event.zxid() == -1 ? " missed" : ""));
  }

  private static String name(ZooKeeperRequest request, int error) {
    if (error != 0) {
      return request.code() + " " + KeeperException.Code.get(error);
    }
    String detail = "";
    if (request instanceof ZooKeeperRequest.Create create) {
      detail = " mode " + create.flags();
    } else if (request instanceof ZooKeeperRequest.AddWatch add) {
      detail = " mode " + add.mode();
    } else if (request instanceof ZooKeeperRequest.Watches watches) {
      detail = " type " + watches.type();
    }
    return request.code() + " OK" + detail;
  }

  Set<String> seen() {
    return counts.keySet();
  }

  /** One line for each operation. */
  @Override
  public String toString() {
    Map<String, StringBuilder> lines = new TreeMap<>();
    counts.forEach(
        (what, count) -> {
          int space = what.indexOf(' ');
          lines
              .computeIfAbsent(what.substring(0, space), name -> new StringBuilder())
              .append(what, space, what.length())
              .append(": ")
              .append(count)
              .append(';');
        });
    StringBuilder text = new StringBuilder();
    lines.forEach((name, line) -> text.append(name).append(line).append('\n'));
    return text.toString();
  }
}
