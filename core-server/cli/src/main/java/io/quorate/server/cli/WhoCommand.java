package io.quorate.server.cli;

import io.quorate.data.Zxid;
import io.quorate.recipes.LockHolder;
import io.quorate.recipes.LockRequest;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code quorate who}. */
@Command(
    name = "who",
    description = {
      "Prints the holders of a lock, a read-write lock, a semaphore or an election, then the"
          + " waiters in the order in which they came."
    })
final class WhoCommand implements Callable<Integer> {
  private final QuorateCommand quorate;

  @Parameters(paramLabel = "PATH")
  private String path = "/";

  @Mixin private final Display display = new Display();

  WhoCommand(QuorateCommand quorate) {
    this.quorate = quorate;
  }

  /** The session and the token are hexadecimal texts, because JSON parsers keep only 53 bits. */
  record Request(
      boolean holds,
      String kind,
      String client,
      String session,
      String token,
      long sinceMillis,
      boolean idle) {
    static Request of(LockRequest request) {
      LockHolder client = request.client();
      return new Request(
          request.granted(),
          request.kind(),
          client.clientName(),
          Zxid.format(client.sessionId()),
          Zxid.format(client.fencingToken()),
          client.sinceMillis(),
          client.idle());
    }

    List<String> row() {
      String state = idle ? "idle" : holds ? "holds" : "waits";
      return List.of(state, kind, client, session, token, Display.time(sinceMillis));
    }
  }

  record Requests(String path, List<Request> requests) implements Display.View {
    @Override
    public List<String> lines() {
      return requests.isEmpty()
          ? List.of("Nobody holds or waits for " + path + ".")
          : TextTable.lines(
              List.of("STATE", "KIND", "CLIENT", "SESSION", "TOKEN", "REQUESTED"),
              requests,
              Request::row);
    }
  }

  @Override
  public Integer call() throws InterruptedException {
    display.show(
        quorate.context(),
        () ->
            new Requests(
                path, quorate.recipes().requests(path).stream().map(Request::of).toList()));
    return ExitCodes.OK;
  }
}
