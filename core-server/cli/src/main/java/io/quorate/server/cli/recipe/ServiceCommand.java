package io.quorate.server.cli.recipe;

import io.quorate.client.NoAuthException;
import io.quorate.client.QuorateClient;
import io.quorate.client.Znode;
import io.quorate.data.Identity;
import io.quorate.data.internal.Addresses;
import io.quorate.data.internal.ZnodePath;
import io.quorate.recipes.UnreadableRecordException;
import io.quorate.recipes.discovery.DrainResult;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Instances;
import io.quorate.recipes.discovery.Traffic;
import io.quorate.recipes.discovery.internal.Callers;
import io.quorate.recipes.discovery.internal.InstanceLimits;
import io.quorate.recipes.discovery.internal.InstancePayload;
import io.quorate.recipes.discovery.internal.InstanceStatus;
import io.quorate.recipes.discovery.internal.Roster;
import io.quorate.recipes.discovery.internal.ServiceZnodes;
import io.quorate.recipes.internal.znodes.RemoteTree;
import io.quorate.recipes.internal.znodes.ZnodeReader;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.Display;
import io.quorate.server.cli.io.TextTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate service}. */
@Command(
    name = "service",
    header = "Inspect services and control their traffic",
    footer = {
      "quorate service list",
      "quorate service drain pay 10.0.0.7:8080 --reason 'heap dump'"
    },
    description =
        "Shows the instances and the callers of services. It also drains instances and changes"
            + " their weights.")
@Traits(group = Traits.Group.RECIPES)
public record ServiceCommand(QuorateCommand quorate) {
  private static final int CALLERS_MAX = QuorateClient.PAGE_MAX;
  private static final String SERVICE = "Name of the service.";
  private static final String ID = "Id of the instance, as quorate service list shows it.";
  private static final String REASON = "Shown to other operators, with your identity.";

  private static List<String> row(InstanceStatus it) {
    Instance instance = it.instance();
    return List.of(
        it.service(),
        it.process(),
        instance.id(),
        Addresses.format(instance.host(), instance.port()),
        instance.health().name(),
        instance.zone(),
        instance.weight() + (instance.warmth() < 100 ? " (" + instance.warmth() + "% warm)" : ""),
        it.preferred() ? "yes" : "no",
        it.reason());
  }

  /** The callers of a service that have the same name. */
  record Caller(String service, String name, int count) {
    List<String> row() {
      return List.of(service, name, String.valueOf(count));
    }
  }

  record Services(List<InstanceStatus> instances, List<Caller> callers, List<String> problems)
      implements Display.View {
    @Override
    public List<String> lines() {
      List<String> headings =
          List.of(
              "SERVICE",
              "PROCESS",
              "ID",
              "ADDRESS",
              "HEALTH",
              "ZONE",
              "WEIGHT",
              "GETS-CALLS",
              "REASON");
      List<String> lines =
          new ArrayList<>(TextTable.lines(headings, instances, ServiceCommand::row));
      if (!callers.isEmpty()) {
        lines.add("");
        lines.addAll(TextTable.lines(List.of("SERVICE", "CALLER", "COUNT"), callers, Caller::row));
      }
      problems.forEach(problem -> lines.add(TextTable.printable(problem)));
      return lines;
    }
  }

  @Command(
      name = "list",
      header = "List the instances and the callers",
      footer = {"quorate service list", "quorate service list pay"},
      description =
          "Prints the registered and the missing instances, then the callers, then one line for"
              + " each problem.")
  void list(
      @Parameters(paramLabel = "NAME", arity = "0..1", description = "Default: all services")
          @Nullable String name,
      @Mixin Display display)
      throws InterruptedException {
    display.show(quorate.context(), () -> read(name));
  }

  private Services read(@Nullable String only) throws InterruptedException {
    QuorateClient client = quorate.recipes().client();
    client.sync();
    Services all = new Services(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    if (only != null) {
      add(client, only, all);
      if (client.exists(pathOf(only)).isEmpty()) {
        all.problems()
            .add(
                "There is no service %s, because %s does not exist.".formatted(only, pathOf(only)));
      }
      return all;
    }
    Set<String> names = new TreeSet<>(quorate.recipes().services());
    names.addAll(
        client.join(
            RemoteTree.read(
                client, refused -> true, tree -> Callers.services(tree, ServiceZnodes.ROOT))));
    for (String name : names) {
      try {
        add(client, name, all);
      } catch (NoAuthException | IllegalArgumentException e) {
        all.problems().add(String.valueOf(e.getMessage()));
      }
    }
    return all;
  }

  private static String whyInvalid(ZnodeReader tree, String path) {
    Znode znode = tree.get(path);
    UnreadableRecordException newer =
        znode == null ? null : InstancePayload.newer(path, znode.data());
    return newer == null
        ? path + " is left out, because it is invalid or you may not read it."
        : String.valueOf(newer.getMessage());
  }

  private static void add(QuorateClient client, String service, Services all)
      throws InterruptedException {
    String path = pathOf(service);
    Instances found = client.join(Roster.load(client, path));
    Set<Instance> preferred = Set.copyOf(found.preferred());
    for (Instances.Entry entry : found.entries()) {
      all.instances().add(InstanceStatus.of(service, entry, preferred.contains(entry.instance())));
    }
    all.problems()
        .addAll(
            client.join(
                RemoteTree.read(
                    client,
                    refused -> true,
                    tree ->
                        found.invalid().stream()
                            .map(id -> whyInvalid(tree, ZnodePath.child(path, id)))
                            .toList())));
    Map<String, Integer> callers = new TreeMap<>();
    client
        .join(
            RemoteTree.read(client, refused -> true, tree -> Callers.read(tree, path, CALLERS_MAX)))
        .forEach(caller -> callers.merge(caller.name(), 1, Integer::sum));
    callers.forEach((name, count) -> all.callers().add(new Caller(service, name, count)));
    if (preferred.isEmpty() && !callers.isEmpty()) {
      all.problems().add(service + " has callers, but no available instance.");
    }
  }

  @Command(
      name = "drain",
      header = "Stop new calls to an instance",
      footer = "quorate service drain pay 10.0.0.7:8080 --reason 'heap dump'",
      description = {
        "Stops new calls to an instance, and waits until its callers have finished theirs. The"
            + " drain lasts until you resume the instance or it restarts.",
        "The exit code is 1 if a caller has not confirmed in time. The instance stays drained."
      })
  void drain(
      @Parameters(index = "0", paramLabel = "SERVICE", description = SERVICE) String service,
      @Parameters(index = "1", paramLabel = "ID", description = ID) String id,
      @Option(names = "--reason", required = true, paramLabel = "TEXT", description = REASON)
          String reason,
      @Option(
              names = "--wait",
              paramLabel = "DURATION",
              defaultValue = "10s",
              description =
                  "Maximum time to wait for the callers; default 10s. With 0s, it does not ask"
                      + " them.")
          Duration wait)
      throws InterruptedException {
    QuorateClient client = quorate.recipes().client();
    Traffic traffic = traffic(client, service);
    long zxid = client.join(traffic.drain(id, reason));
    printState(client, service, id);
    if (wait.isZero()) {
      return;
    }
    DrainResult result = client.join(traffic.awaitCallers(id, zxid, wait));
    if (!result.unconfirmed().isEmpty()) {
      throw new CommandFailure(
          "these callers have not confirmed the drain, and may still use the instance: "
              + TextTable.printable(String.join(", ", result.unconfirmed()))
              + ". Repeat the command to wait again");
    }
    quorate.print(
        result.confirmed() == 0
            ? "No caller has reported, so none has confirmed the drain."
            : "All callers have confirmed the drain (" + result.confirmed() + ").");
  }

  @Command(
      name = "resume",
      header = "Undo a drain",
      footer = "quorate service resume pay 10.0.0.7:8080",
      description =
          "Undoes quorate service drain. An instance that has drained itself stays drained.")
  void resume(
      @Parameters(index = "0", paramLabel = "SERVICE", description = SERVICE) String service,
      @Parameters(index = "1", paramLabel = "ID", description = ID) String id)
      throws InterruptedException {
    QuorateClient client = quorate.recipes().client();
    client.join(traffic(client, service).resume(id, ""));
    printState(client, service, id);
  }

  @Command(
      name = "weight",
      header = "Change the weight of an instance",
      footer = {
        "quorate service weight pay 10.0.0.7:8080 3 --reason 'larger host'",
        "quorate service weight pay 10.0.0.7:8080 reset --reason done"
      },
      description = "Replaces the weight of an instance until you reset it or it restarts.")
  void weight(
      @Parameters(index = "0", paramLabel = "SERVICE", description = SERVICE) String service,
      @Parameters(index = "1", paramLabel = "ID", description = ID) String id,
      @Parameters(
              index = "2",
              paramLabel = "WEIGHT",
              description = "0 to 1000000, or reset for the instance's own weight.")
          String weight,
      @Option(names = "--reason", required = true, paramLabel = "TEXT", description = REASON)
          String reason)
      throws InterruptedException {
    if (!weight.matches("reset|[0-9]{1,9}")) {
      throw new IllegalArgumentException(
          "WEIGHT: expected 0 to %d or reset, found '%s'".formatted(Instance.WEIGHT_MAX, weight));
    }
    QuorateClient client = quorate.recipes().client();
    client.join(
        traffic(client, service)
            .weight(id, weight.equals("reset") ? null : Integer.valueOf(weight), reason));
    printState(client, service, id);
  }

  private static Traffic traffic(QuorateClient client, String service) throws InterruptedException {
    return new Traffic(client, pathOf(service), Identity.authorOf(client.whoAmI()));
  }

  private void printState(QuorateClient client, String service, String id)
      throws InterruptedException {
    Instances now = client.join(Roster.load(client, pathOf(service)));
    List<Instance> preferred = now.preferred();
    List<InstanceStatus> changed =
        now.entries().stream()
            .filter(entry -> entry.instance().id().equals(id))
            .map(entry -> InstanceStatus.of(service, entry, preferred.contains(entry.instance())))
            .toList();
    List<String> problems =
        preferred.isEmpty()
            ? List.of("Warning: " + service + " has no available instance now.")
            : List.of();
    new Services(changed, List.of(), problems).lines().forEach(quorate::print);
  }

  private static String pathOf(String service) {
    return ServiceZnodes.pathOf(InstanceLimits.validName(service, "name of a service"));
  }
}
