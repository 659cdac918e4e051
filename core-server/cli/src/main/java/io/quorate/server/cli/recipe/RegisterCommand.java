package io.quorate.server.cli.recipe;

import io.quorate.Quorate;
import io.quorate.client.Deadline;
import io.quorate.client.QuorateClient;
import io.quorate.client.QuorateException;
import io.quorate.recipes.discovery.Health;
import io.quorate.recipes.discovery.Instance;
import io.quorate.recipes.discovery.Registration;
import io.quorate.recipes.group.ZnodeTakenException;
import io.quorate.recipes.internal.Numbers;
import io.quorate.recipes.internal.process.OwnAddress;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.supervision.ChildProcess;
import io.quorate.server.cli.supervision.SupervisingCommand;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code quorate register}. */
@Command(
    name = "register",
    header = "Run a command and register it as a service",
    footer = "quorate register pay --port 80 --check http://localhost/up -- ./pay",
    description = {
      "Runs a command, and registers it as an instance of a service once its check passes.",
      "After three failed checks in a row the instance is DOWN, until two pass in a row. On SIGTERM"
          + " the instance drains before the command is ended. When the command exits, the instance"
          + " is removed, and this process returns the exit code of the command."
    })
@Traits(group = Traits.Group.RECIPES, logs = true)
public final class RegisterCommand extends SupervisingCommand {
  @Parameters(index = "0", paramLabel = "NAME", description = "Name of the service.")
  private String service = "";

  @Option(
      names = "--port",
      required = true,
      paramLabel = "PORT",
      description = "Port that callers connect to.")
  private int port;

  @Option(
      names = "--host",
      paramLabel = "HOST",
      description =
          "Name or address that callers connect to; default: the address of the network interface"
              + " that leads to the servers.")
  private @Nullable String host;

  @Option(
      names = "--id",
      paramLabel = "ID",
      description = "Unique name of the instance; default: HOST:PORT.")
  private @Nullable String id;

  @Option(
      names = "--scheme",
      paramLabel = "SCHEME",
      description = "Scheme of the URL that callers use; default http.")
  private String scheme = "http";

  @Option(names = "--zone", paramLabel = "ZONE", description = "Zone in which the instance runs.")
  private String zone = "";

  @Option(
      names = "--weight",
      paramLabel = "NUMBER",
      description = "Share of the calls, relative to the other instances; default 1.")
  private int weight = 1;

  @Option(
      names = "--attribute",
      paramLabel = "NAME=VALUE",
      description = "Further data for callers; may be given several times.")
  private Map<String, String> attributes = new LinkedHashMap<>();

  @Option(
      names = "--check",
      paramLabel = "URL",
      description =
          "An http or https URL that must answer with the status 2xx, or a tcp URL that must accept"
              + " a connection; default: tcp://HOST:PORT.")
  private @Nullable URI check;

  @Option(
      names = "--check-interval",
      paramLabel = "DURATION",
      description = "Pause between two checks; default 2s.")
  private Duration checkInterval = Duration.ofSeconds(2);

  @Option(
      names = "--check-timeout",
      paramLabel = "DURATION",
      description = "Time after which a check fails; default 2s.")
  private Duration checkTimeout = Duration.ofSeconds(2);

  @Option(
      names = "--drain",
      paramLabel = "DURATION",
      description =
          "Minimum time of a drain, for callers that cannot confirm it; default 2s if no caller"
              + " reports, otherwise 0s.")
  private @Nullable Duration drain;

  @Option(
      names = "--drain-timeout",
      paramLabel = "DURATION",
      description = "Maximum time to wait until the callers confirm a drain; default 10s.")
  private Duration drainTimeout = Duration.ofSeconds(Registration.DRAIN_TIMEOUT_SECONDS);

  @Option(
      names = "--warm-up",
      paramLabel = "DURATION",
      description =
          "Time in which a new instance grows from a tenth of its weight to all of it; default 0s.")
  private Duration warmUp = Duration.ZERO;

  @Override
  protected int supervise() throws IOException, InterruptedException {
    Numbers.inRange("a port", port, 1, 65_535);
    if (checkTimeout.isZero()) {
      throw new IllegalArgumentException("--check-timeout: expected more than 0, found 0");
    }
    if (check != null) {
      HealthCheck.validate(check);
    }
    QuorateClient client = connect(service);
    client.sync(); // the recipe would wait forever for a wrong address
    Instance instance = instance(client);
    Registration registration =
        Quorate.on(client).register(service, instance).warmUp(warmUp).drainTimeout(drainTimeout);
    if (drain != null) {
      registration = registration.minDrainTime(drain);
    }
    URI url = check != null ? check : Instance.at(instance.host(), port).scheme("tcp").uri();
    HealthCheck.validate(url);
    stop().arm();
    try (HealthCheck health = new HealthCheck(url, checkInterval, checkTimeout);
        ChildProcess child = startCommand()) {
      int exitCode;
      try {
        if (awaitFirstPass(child, health)) {
          keepRegistered(registration.start(), child, health);
          drain(registration, child);
        }
      } finally {
        var leaving = registration.closeAsync();
        exitCode = finish(child);
        awaitBriefly(leaving, "the removal of the instance");
      }
      return ofService(exitCode);
    }
  }

  private Instance instance(QuorateClient client) {
    String address = host == null ? OwnAddress.find(client.server(), "--host") : host;
    if (address.matches("[0.:\\[\\]]*")) {
      throw new IllegalArgumentException(
          "--host: expected an address that callers can connect to, found '" + address + "'");
    }
    Instance instance =
        Instance.at(address.replaceAll("[\\[\\]]", ""), port)
            .scheme(scheme)
            .zone(zone)
            .weight(weight);
    for (Map.Entry<String, String> attribute : attributes.entrySet()) {
      instance = instance.with(attribute.getKey(), attribute.getValue());
    }
    return id == null ? instance : instance.id(id);
  }

  /** Returns false if the command or this process ends first. */
  private boolean awaitFirstPass(ChildProcess child, HealthCheck health)
      throws IOException, InterruptedException {
    Duration interval = checkInterval.plus(checkTimeout);
    Deadline reminder = Deadline.after(interval, System::nanoTime);
    while (child.isAlive() && !stop().isRequested()) {
      if (health.poll()) {
        return true;
      }
      if (reminder.hasPassed()) {
        report("not registered yet, because " + health.failure());
        interval = interval.multipliedBy(2);
        reminder = Deadline.after(interval, System::nanoTime);
      }
      child.pause();
    }
    return false;
  }

  private void keepRegistered(Registration registration, ChildProcess child, HealthCheck health)
      throws IOException, InterruptedException {
    boolean present = false;
    boolean wasAccepted = false;
    while (child.isAlive() && !stop().isRequested()) {
      // The recipe logs each problem and retries. A crashed predecessor can still own the id.
      QuorateException problem = registration.problem().orElse(null);
      if (!wasAccepted && problem != null && !(problem instanceof ZnodeTakenException)) {
        throw problem;
      }
      if (present != registration.isPresent()) {
        present = !present;
        wasAccepted = true;
        report(
            present
                ? "registered " + registration.get().uriText() + " as " + registration.path()
                : "lost " + registration.path() + "; registering again");
      }
      Health now = health.poll() ? Health.UP : Health.DOWN;
      if (now != registration.get().health()) {
        report(
            "the instance is " + now + (now == Health.UP ? "" : ", because " + health.failure()));
        // The failure can quote the URL, which can contain a password.
        var unused =
            registration.updateAsync(
                instance -> instance.health(now, now == Health.UP ? "" : "Its check fails."));
      }
      child.pause();
    }
  }

  private void drain(Registration registration, ChildProcess child)
      throws IOException, InterruptedException {
    // Callers can know the instance before its creation is confirmed, and after a lost session.
    if (!child.isAlive()) {
      return;
    }
    // The recipe logs the callers that have not confirmed.
    CompletableFuture<?> drained = registration.drainAsync();
    while (child.isAlive() && !drained.isDone()) {
      child.pause();
    }
    if (drained.isCompletedExceptionally()) {
      report("the servers have not confirmed the drain, so callers may still use the instance");
    }
  }
}
