package io.quorate.server.cli.members;

import io.quorate.client.NoAuthException;
import io.quorate.client.NodeExistsException;
import io.quorate.client.QuorateClient;
import io.quorate.data.internal.ServerStatus;
import io.quorate.data.internal.WriteOp;
import io.quorate.server.cli.command.QuorateCommand;
import io.quorate.server.cli.command.Traits;
import io.quorate.server.cli.io.CommandFailure;
import io.quorate.server.cli.io.Display;
import io.quorate.server.cli.io.ExitCodes;
import io.quorate.server.cli.io.TextTable;
import io.quorate.server.members.FinalizeRequest;
import io.quorate.server.status.UpgradeState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code quorate upgrade}. */
@Command(
    name = "upgrade",
    header = "Show and complete an upgrade of the servers",
    footer = {"quorate upgrade list", "quorate upgrade finalize"},
    description = "Shows and completes an upgrade of the servers. See docs/operations/upgrade.md.")
@Traits(group = Traits.Group.OPERATE)
public record UpgradeCommand(QuorateCommand quorate) {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /**
   * @param newest the newest version that the server knows; 0 if it has not answered
   */
  record Member(int id, int newest) {}

  /**
   * @param inForce the version that the ensemble uses
   */
  record Versions(int inForce, List<Member> members) implements Display.View {
    @Override
    public List<String> lines() {
      return TextTable.lines(
          List.of("ID", "IN-FORCE", "NEWEST"),
          members,
          it ->
              List.of(
                  "" + it.id(), "" + inForce, it.newest() == 0 ? "no answer" : "" + it.newest()));
    }
  }

  @Command(
      name = "list",
      header = "List the versions that the members know",
      footer = "quorate upgrade list",
      description =
          "Prints the version of the state machine that is in force, and the newest one that each"
              + " member knows.")
  void list(@Mixin Display display) throws InterruptedException {
    display.show(
        quorate.context(),
        () -> {
          UpgradeState upgrade = current();
          List<Member> members = new ArrayList<>();
          upgrade.known().forEach((id, newest) -> members.add(new Member(id, newest)));
          return new Versions(upgrade.inForce(), members);
        });
  }

  @Command(
      name = "finalize",
      header = "Allow the new operations, and rule out a rollback",
      footer = "quorate upgrade finalize",
      description = {
        "Switches the ensemble to the newest version of the state machine that its servers know."
            + " The previous build cannot return after that. All members must run the new build,"
            + " including observers.",
        "It needs the same rights as a change of the members.",
        "Exit codes: 0 the newest version is in force; 1 a member runs an older build, or the"
            + " rights are missing; 69 a member does not answer."
      })
  void finalizeUpgrade() throws InterruptedException {
    QuorateClient client = quorate.client.connectAtRoot();
    client.sync();
    UpgradeState upgrade = requireAllMembers();
    if (!upgrade.isPending()) {
      quorate.print(
          "Nothing to finalize. The ensemble uses version %d of the state machine, which is the newest one that its servers know."
              .formatted(upgrade.inForce()));
      return;
    }
    if (!upgrade.behind().isEmpty()) {
      throw new CommandFailure(
          "%s. Nothing was changed. %s".formatted(upgrade.describe(), upgrade.advice()));
    }
    quorate.context().printPhase("Waiting for the servers to switch");
    switchTo(upgrade.newest(), client);
    quorate.print(
        "The upgrade is finalized. The ensemble uses version %d of the state machine."
            .formatted(upgrade.newest()));
  }

  private UpgradeState current() throws InterruptedException {
    return UpgradeState.of(statuses())
        .orElseThrow(
            () ->
                new CommandFailure(
                    ExitCodes.UNAVAILABLE,
                    "no leader answers. Run 'quorate status' for the cause."));
  }

  private UpgradeState requireAllMembers() throws InterruptedException {
    UpgradeState upgrade = current();
    if (!upgrade.silent().isEmpty()) {
      throw new CommandFailure(
          ExitCodes.UNAVAILABLE,
          "the servers %s do not answer, so their builds are unknown. Nothing was changed. Start them, or remove them with 'quorate member remove'."
              .formatted(upgrade.silent()));
    }
    return upgrade;
  }

  /** Waits for each server that serves, because each one refuses new operations by itself. */
  private void switchTo(int version, QuorateClient client) throws InterruptedException {
    long endNanos = System.nanoTime() + quorate.client.timeout().toNanos();
    boolean isRequested = false;
    while (System.nanoTime() - endNanos < 0) {
      isRequested = isRequested || request(version, client);
      List<ServerStatus> serving = statuses().stream().filter(ServerStatus::serving).toList();
      if (!serving.isEmpty() && serving.stream().allMatch(it -> it.stateVersion() >= version)) {
        return;
      }
      TimeUnit.NANOSECONDS.sleep(POLL_INTERVAL.toNanos());
    }
    throw new CommandFailure(
        ExitCodes.UNAVAILABLE,
        "not all servers have switched in time. Run 'quorate status' to see whether the upgrade is"
            + " still pending.");
  }

  /** Returns false if the request of another operator exists. */
  private static boolean request(int version, QuorateClient client) throws InterruptedException {
    WriteOp.Create request = FinalizeRequest.of(version);
    try {
      client.create(request.path(), request.data(), request.mode());
      return true;
    } catch (NodeExistsException e) {
      return false;
    } catch (NoAuthException e) {
      throw new CommandFailure("finalizing an upgrade needs " + MemberCommand.RIGHTS);
    }
  }

  private List<ServerStatus> statuses() throws InterruptedException {
    return Survey.take(quorate.client.builder(), quorate.client.connectString().addresses())
        .statuses();
  }
}
