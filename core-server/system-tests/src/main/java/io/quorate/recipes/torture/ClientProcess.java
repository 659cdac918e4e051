package io.quorate.recipes.torture;

import io.quorate.client.QuorateClient;
import io.quorate.recipes.history.Entry;
import io.quorate.recipes.history.Kind;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A process with several clients, each of which runs all jobs at once.
 *
 * <p>It reads commands from its standard input and exits when the input ends. After {@link #SETTLE}
 * it starts no new work. {@link #REPORT} prints the clients' current state as history lines. The
 * output of each command ends with the line {@link #DONE}.
 */
public final class ClientProcess {
  static final String SETTLE = "settle";
  static final String REPORT = "report";
  static final String DONE = "done";

  /**
   * The arguments of a process.
   *
   * @param process the number of the process, from 1
   * @param incarnation how often this process has been started, from 1
   * @param clients the number of its clients
   * @param servers the connect string
   * @param store the port of the external store
   * @param directory the directory for its history
   */
  record Orders(
      int process,
      int incarnation,
      int clients,
      String servers,
      int store,
      Duration sessionTimeout,
      Path directory) {
    List<String> arguments() {
      return List.of(
          Integer.toString(process),
          Integer.toString(incarnation),
          Integer.toString(clients),
          servers,
          Integer.toString(store),
          sessionTimeout.toString(),
          directory.toString());
    }

    static Orders parse(String... arguments) {
      return new Orders(
          Integer.parseInt(arguments[0]),
          Integer.parseInt(arguments[1]),
          Integer.parseInt(arguments[2]),
          arguments[3],
          Integer.parseInt(arguments[4]),
          Duration.parse(arguments[5]),
          Path.of(arguments[6]));
    }

    /** Returns the id that a client keeps across all incarnations. */
    String clientId(int client) {
      return "c" + process + "." + client;
    }
  }

  private ClientProcess() {}

  public static void main(String[] args) throws IOException, InterruptedException {
    Orders orders = Orders.parse(args);
    PrintStream answers = System.out;
    System.setOut(System.err); // keep log lines out of the answers
    List<Job> jobs = new ArrayList<>();
    HistoryFile history =
        new HistoryFile(
            orders.directory(), "clients-" + orders.process() + "-" + orders.incarnation());
    for (int client = 1; client <= orders.clients(); client++) {
      jobs.addAll(begin(orders, client, history));
    }
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      if (line.equals(SETTLE)) {
        for (Job job : jobs) {
          job.settle();
        }
      } else if (line.equals(REPORT)) {
        for (Job job : jobs) {
          for (Entry entry : job.report()) {
            answers.println(entry.line());
          }
        }
      }
      answers.println(DONE);
    }
    Runtime.getRuntime().halt(0);
  }

  private static List<Job> begin(Orders orders, int number, HistoryFile history)
      throws IOException {
    String id = orders.clientId(number);
    String name = id + "/" + orders.incarnation();
    QuorateClient client =
        QuorateClient.builder(orders.servers())
            .clientName(name)
            .sessionTimeout(orders.sessionTimeout())
            .requestTimeout(Duration.ofSeconds(10))
            .build();
    ClientContext context =
        new ClientContext(
            name,
            id,
            orders.incarnation(),
            client,
            history,
            new FencedStore.Access(orders.store()));
    client.onSessionLost(
        loss -> context.note(Kind.SESSION_LOST, "session", loss.sessionId(), 0, loss.reason()));
    return List.of(
        new TurnJob(context), // settles first, because the next job ends the caching
        new LockJob(context),
        new LeaderJob(context),
        new ConfigJob(context),
        new DiscoveryJob(context),
        new PartitionJob(context));
  }
}
