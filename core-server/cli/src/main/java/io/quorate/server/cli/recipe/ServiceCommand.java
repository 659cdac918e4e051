package io.quorate.server.cli.recipe;

import io.quorate.client.NoAuthException;
import io.quorate.recipes.WaitTimeoutException;
import io.quorate.recipes.discovery.Discovery;
import io.quorate.recipes.discovery.Instance;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.Display;
import io.quorate.server.cli.io.TextTable;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code quorate service}. */
@Command(
    name = "service",
    header = "List the instances of services",
    footer = "quorate service ls",
    description = "Shows the services that applications have registered.")
@Traits(group = Traits.Group.RECIPES)
public record ServiceCommand(QuorateCommand quorate) {

  record Endpoint(
      String service,
      String id,
      String host,
      int port,
      String health,
      boolean draining,
      String zone,
      int weight) {
    static Endpoint of(String service, Instance instance) {
      return new Endpoint(
          service,
          instance.id(),
          instance.host(),
          instance.port(),
          instance.health().name(),
          instance.draining(),
          instance.zone(),
          instance.weight());
    }

    List<String> row() {
      return List.of(
          service,
          id,
          (host.contains(":") ? "[" + host + "]" : host) + ":" + port,
          draining ? health + ", draining" : health,
          zone.isEmpty() ? "-" : zone,
          String.valueOf(weight));
    }
  }

  record Services(List<Endpoint> instances, List<String> problems) implements Display.View {
    @Override
    public List<String> lines() {
      List<String> headings = List.of("SERVICE", "ID", "ADDRESS", "HEALTH", "ZONE", "WEIGHT");
      return Stream.concat(
              TextTable.lines(headings, instances, Endpoint::row).stream(),
              problems.stream().map(TextTable::printable))
          .toList();
    }
  }

  @Command(
      name = "ls",
      header = "List the instances with their health",
      footer = {"quorate service ls", "quorate service ls pay"},
      description =
          "Prints the instances with their health, then one line for each service with data that"
              + " cannot be read.")
  void ls(
      @Parameters(paramLabel = "NAME", arity = "0..1", description = "Default: all services")
          @Nullable String name,
      @Mixin Display display)
      throws InterruptedException {
    display.show(quorate.context(), () -> read(name));
  }

  private Services read(@Nullable String only) throws InterruptedException {
    List<Endpoint> instances = new ArrayList<>();
    List<String> problems = new ArrayList<>();
    for (String name : only == null ? quorate.recipes().services() : List.of(only)) {
      try (Discovery service = quorate.recipes().discover(name).start()) {
        // The recipe would wait for a missing permission until the timeout.
        if (quorate.recipes().client().exists(service.path()).isEmpty() && only != null) {
          problems.add(
              "There is no service " + only + ", because " + service.path() + " does not exist.");
        }
        service.await(quorate.client.timeout());
        service.instances().list().forEach(each -> instances.add(Endpoint.of(name, each)));
        service.problem().ifPresent(problem -> problems.add(String.valueOf(problem.getMessage())));
      } catch (NoAuthException e) {
        if (only != null) {
          throw e;
        }
        problems.add(String.valueOf(e.getMessage()));
      } catch (WaitTimeoutException e) {
        problems.add(String.valueOf(e.getMessage()));
      }
    }
    return new Services(instances, problems);
  }
}
