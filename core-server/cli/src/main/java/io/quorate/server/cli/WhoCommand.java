package io.quorate.server.cli;

import io.quorate.data.Zxid;
import io.quorate.recipes.LockHolder;
import io.quorate.recipes.LockRequest;
import java.util.ArrayList;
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
          + " waiters in the order in which they came.",
      "Also prints the requests of Curator, kazoo and go-zookeeper, and warns if requests on the"
          + " path do not exclude each other."
    })
final class WhoCommand implements Callable<Integer> {
  private final QuorateCommand quorate;

  @Parameters(paramLabel = "PATH")
  private String path = "/";

  @Mixin private final Display display = new Display();

  WhoCommand(QuorateCommand quorate) {
    this.quorate = quorate;
  }

  /** The session and the token are texts, because JSON parsers keep only 53 bits. */
  record Request(
      boolean holds,
      String kind,
      String client,
      String session,
      String token,
      long sinceMillis,
      boolean idle,
      String library) {
    static Request of(LockRequest request) {
      LockHolder client = request.client();
      return new Request(
          request.granted(),
          request.kind(),
          client.clientName(),
          Zxid.format(client.sessionId()),
          Long.toString(client.fencingToken()),
          client.sinceMillis(),
          client.idle(),
          request.library());
    }

    List<String> row() {
      String state = idle ? "idle" : holds ? "holds" : "waits";
      String recipe = library.equals(LockRequest.QUORATE) ? kind : kind + " (" + library + ")";
      return List.of(state, recipe, client, session, token, Display.time(sinceMillis));
    }
  }

  record Requests(String path, List<Request> requests, List<String> warnings)
      implements Display.View {
    static Requests of(String path, List<LockRequest> found) {
      return new Requests(
          path,
          found.stream().map(Request::of).toList(),
          found.stream()
              .map(LockRequest::warning)
              .filter(text -> !text.isEmpty())
              .distinct()
              .toList());
    }

    @Override
    public List<String> lines() {
      if (requests.isEmpty()) {
        return List.of("Nobody holds or waits for " + path + ".");
      }
      List<String> heading = List.of("STATE", "KIND", "CLIENT", "SESSION", "TOKEN", "REQUESTED");
      List<String> lines = new ArrayList<>(TextTable.lines(heading, requests, Request::row));
      warnings.forEach(warning -> lines.add("Warning: " + warning));
      return lines;
    }
  }

  @Override
  public Integer call() throws InterruptedException {
    display.show(quorate.context(), () -> Requests.of(path, quorate.recipes().requests(path)));
    return ExitCodes.OK;
  }
}
