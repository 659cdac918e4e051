package io.quorate.samples.benchmark;

import io.quorate.samples.benchmark.Workload.Group;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** One client that waits for each call before it makes the next one. */
final class CallWorkloads {
  private enum Call {
    GET,
    SET,
    CREATE,
    DELETE,
    EXISTS,
    CHILDREN
  }

  private static final int CHILDREN = 10;
  private static final byte[] DATA = new byte[100];

  private CallWorkloads() {}

  static List<Workload> all() {
    return Stream.of(Call.values())
        .map(
            call -> {
              String id = call.name().toLowerCase(Locale.ROOT);
              return new Workload(Group.CALLS, id, id, round -> run(call, round));
            })
        .toList();
  }

  private static Measured run(Call call, Round round) throws Exception {
    TreeCoordinator.Client client = round.contender().client(0);
    String parent = "/" + round.name();
    client.create(parent, DATA);
    for (int i = 0; i < CHILDREN; i++) {
      client.create(parent + "/" + i, DATA);
    }
    String path = parent + "/0";
    Recorder recorder = new Recorder();
    long end = System.nanoTime() + round.nanos();
    while (System.nanoTime() - end < 0) {
      if (call == Call.CREATE) {
        client.delete(path);
      }
      long start = System.nanoTime();
      boolean done =
          switch (call) {
            case GET -> client.get(path).length == DATA.length;
            case EXISTS -> client.exists(path);
            case CHILDREN -> client.children(parent).size() == CHILDREN;
            case SET -> {
              client.set(path, DATA);
              yield true;
            }
            case CREATE -> {
              client.create(path, DATA);
              yield true;
            }
            case DELETE -> {
              client.delete(path);
              yield true;
            }
          };
      recorder.add(start);
      if (!done) {
        throw new IllegalStateException("wrong result of " + call + " for " + path);
      }
      if (call == Call.DELETE) {
        client.create(path, DATA);
      }
    }
    return recorder.measured();
  }
}
