package io.quorate.samples.benchmark;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The clients of one side. Reads {@code WORKLOAD ROUND MILLIS SERVER_PID...}, works, and answers
 * with a line. Ends when its standard input closes.
 */
final class LoadMain {
  static final String DONE = "DONE ";

  private final Side side;
  private final String connectString;
  private Coordinator coordinator;

  private LoadMain(Side side, String connectString) {
    this.side = side;
    this.connectString = connectString;
    coordinator = side.connect(List.of(connectString));
  }

  public static void main(String... args) throws IOException {
    // Libraries that print must not disturb the answers.
    PrintStream answers = System.out;
    System.setOut(System.err);
    BufferedReader orders =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    LoadMain load = new LoadMain(Side.valueOf(args[0]), args[1]);
    for (String order = orders.readLine(); order != null; order = orders.readLine()) {
      answers.println(load.answer(order.split(" ", -1)));
    }
    load.coordinator.close();
  }

  private String answer(String... order) {
    try {
      Workload workload = Workload.of(order[0]);
      List<String> servers =
          workload.group.failsOver() ? List.of(connectString) : side.followersFirst(connectString);
      if (!servers.equals(coordinator.servers())) {
        coordinator.close();
        coordinator = side.connect(servers);
      }
      Round round =
          new Round(
              side,
              coordinator,
              side + "-" + order[0] + "-" + order[1],
              Integer.parseInt(order[1]),
              TimeUnit.MILLISECONDS.toNanos(Long.parseLong(order[2])),
              List.of(connectString.split(",", -1)),
              Arrays.stream(order).skip(3).map(Long::valueOf).toList());
      return DONE + round.withCpu(workload.run(round)).toLine();
    } catch (Exception e) { // The parent process reports any failure.
      e.printStackTrace();
      return e.toString();
    }
  }
}
